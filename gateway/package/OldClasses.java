import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.util.jar.JarFile;

/**
 * Raises classes of Java 5 to Java 6 by adding stack maps. The JVM keeps no older class in its
 * cache, and none that depends on one. Picocli is compiled for Java 5, and every start needs it.
 */
final class OldClasses {
  private OldClasses() {}

  /** The class of a jar that depends on no other. */
  static byte[] raise(byte[] file, JarFile jar) {
    var ofJar =
        ClassHierarchyResolver.ofResourceParsing(type -> {
          String descriptor = type.descriptorString();
          var entry = jar.getEntry(descriptor.substring(1, descriptor.length() - 1) + ".class");
          try {
            return entry == null ? null : jar.getInputStream(entry);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    ClassFile withMaps =
        ClassFile.of(
            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
            ClassFile.ClassHierarchyResolverOption.of(
                ofJar.orElse(ClassHierarchyResolver.defaultResolver())));
    var old = withMaps.parse(file);
    if (old.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      return file;
    }
    return withMaps.transformClass(
        old,
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen(
                ClassTransform.endHandler(
                    raised -> raised.with(ClassFileVersion.of(ClassFile.JAVA_6_VERSION, 0)))));
  }
}
