package io.vecraft.index.vector;

/**
 * Loads the module of the Vector API for the kernels in Java. A server starts without it, because
 * an incubator module in the boot layer turns off the class linking of the JVM's AOT cache.
 *
 * <p>Only classes whose names begin with {@code Java} may mention the Vector API, and {@link #load}
 * must run before their first use: the JVM verifies a class before it runs its initializer.
 */
final class VectorModule {
  private static final String NAME = "jdk.incubator.vector";

  private static boolean loaded = ModuleLayer.boot().findModule(NAME).isPresent();

  private VectorModule() {}

  /**
   * Makes the Vector API available, unless it is.
   *
   * @throws IllegalStateException if the JVM's options do not allow that
   */
  static synchronized void load() {
    if (loaded) {
      return;
    }
    try {
      Class.forName("jdk.internal.module.Modules")
          .getMethod("loadModule", String.class)
          .invoke(null, NAME);
      loaded = true;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "without its native kernel the vector index needs the module "
              + NAME
              + ": start Java with --add-modules="
              + NAME
              + " or --add-exports=java.base/jdk.internal.module=ALL-UNNAMED",
          e);
    }
  }
}
