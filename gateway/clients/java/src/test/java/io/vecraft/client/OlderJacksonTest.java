package io.vecraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application decides which Jackson the client gets. */
class OlderJacksonTest {
  private static Stream<Path> jars(String version) {
    return Stream.of("annotations", "core", "databind")
        .map(part ->
            Path.of("target", "older-jackson", "jackson-%s-%s.jar".formatted(part, version)));
  }

  private static URL home(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  @Test
  void theClientUsesNothingThatTheOldestLacks(@TempDir Path classes) throws Exception {
    String libraries =
        Stream.concat(jars("2.15.0"), Stream.of(Path.of(home(Nullable.class).toURI())))
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    var arguments =
        new ArrayList<>(List.of("-proc:none", "-d", classes.toString(), "-cp", libraries));
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
    }
    var errors = new ByteArrayOutputStream();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, arguments.toArray(String[]::new)))
        .as("%s", errors)
        .isZero();
  }

  /** The later two are those of Spring Boot 3.3.13 and 3.4.0. */
  @ParameterizedTest
  @ValueSource(strings = {"2.15.0", "2.17.3", "2.18.1"})
  void valuesStay(String version) throws IOException, ReflectiveOperationException {
    var urls = new ArrayList<>(List.of(home(Json.class), home(ValuesTest.class)));
    for (Path jar : jars(version).toList()) {
      urls.add(jar.toUri().toURL());
    }
    var withoutJackson =
        new ClassLoader(getClass().getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("com.fasterxml.") || name.startsWith("io.vecraft.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    try (var loader = new URLClassLoader(urls.toArray(URL[]::new), withoutJackson)) {
      Class<?> own = loader.loadClass("com.fasterxml.jackson.core.json.PackageVersion");
      assertThat(own.getField("VERSION").get(null)).hasToString(version);
      var constructor = loader.loadClass(ValuesTest.class.getName()).getDeclaredConstructor();
      constructor.setAccessible(true);
      for (Method test : constructor.getDeclaringClass().getDeclaredMethods()) {
        if (test.isAnnotationPresent(Test.class)) {
          test.setAccessible(true);
          test.invoke(constructor.newInstance());
        }
      }
    }
  }
}
