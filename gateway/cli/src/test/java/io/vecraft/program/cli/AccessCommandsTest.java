package io.vecraft.program.cli;

import static io.vecraft.program.cli.output.ExitCodes.CONFLICT;
import static io.vecraft.program.cli.output.ExitCodes.FAILURE;
import static io.vecraft.program.cli.output.ExitCodes.NOT_FOUND;
import static io.vecraft.program.cli.output.ExitCodes.OK;
import static io.vecraft.program.cli.output.ExitCodes.USAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.program.standalone.Standalone;
import io.vecraft.program.standalone.StandaloneConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for users, groups, roles, keys and sessions, at a server that requires keys. */
class AccessCommandsTest {
  private static final String HOME = System.getProperty("user.home");

  @TempDir static Path directory;
  private static Standalone server;
  private static String adminKey;
  private static String password;

  @BeforeAll
  static void start() throws IOException {
    System.setProperty("user.home", directory.toString());
    server =
        Standalone.start(
            StandaloneConfig.builder(directory.resolve("data")).port(0).requireKeys(true).build());
    adminKey = Files.readString(directory.resolve("data/admin.key")).strip();
    password = " --password-file " + file("password", "\uFEFFcorrect horse battery\r\n");
  }

  @AfterAll
  static void stop() {
    server.close();
    System.setProperty("user.home", HOME);
  }

  private static Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private static String run(int status, String line) {
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    String[] arguments = (line + " --endpoint http://127.0.0.1:" + server.port()).split(" ");
    int code = Vecraft.commandLine().setOut(out).setErr(out).execute(arguments);
    assertThat(code).as("%s", text).isEqualTo(status);
    return text.toString();
  }

  private static String admin(int status, String line) {
    return run(status, line + " --api-key " + adminKey);
  }

  private static String secret(String printed) {
    return printed.lines().filter(line -> line.startsWith("vk_")).findFirst().orElseThrow();
  }

  @Test
  void rolesUsersAndGroupsAreManagedAndExported() throws IOException {
    admin(OK, "role create mine --permission records.read --read-filter {\"by\":\"$user\"}");
    assertThat(admin(OK, "role set mine --permission records.read,collection.read --json"))
        .contains("$user");
    admin(OK, "user create hal --no-password");
    assertThat(admin(CONFLICT, "user create hal --no-password")).contains("hal exists");
    admin(OK, "group create crew --grant mine:docs --member hal");
    assertThat(admin(NOT_FOUND, "user delete crew")).contains("it is a group");
    assertThat(admin(OK, "user list")).containsPattern("hal +u:\\w+ +- +crew");

    String changed = admin(OK, "access export").replace("mine:docs", "mine:other");
    Path document = file("access.json", "\uFEFF" + changed);
    assertThat(admin(OK, "access apply --dry-run " + document))
        .containsPattern("update +group +crew +grants");
    admin(FAILURE, "access apply " + file("empty.json", ""));
    assertThat(admin(OK, "group show crew")).contains("mine:docs");
    admin(OK, "access apply " + document);
    assertThat(admin(OK, "access apply " + document)).contains("No changes");
  }

  @Test
  void aRotationEndsTheFormerSecret() {
    String first = secret(admin(OK, "key create k --grant read:doc* --expires 90d"));
    String id = first.substring(3, 19);
    assertThat(admin(USAGE, "key rotate " + first)).doesNotContain(first);
    String rotated = admin(OK, "key rotate " + id + " --overlap 0");
    assertThat(rotated).contains("has ended");
    run(FAILURE, "collection list --api-key " + first);
    run(OK, "collection list --api-key " + secret(rotated));
    assertThat(admin(OK, "key list")).contains(id, "EXPIRES", "ROTATED", "LAST_USED");
  }

  @Test
  void laterCommandsUseALoginUntilTheLogout() {
    admin(OK, "user create ivy" + password);
    assertThat(run(FAILURE, "login nobody" + password)).contains("password is wrong");
    assertThat(run(OK, "login ivy" + password)).contains("Logged in as ivy");
    assertThat(run(OK, "token list")).containsPattern("session +ivy");
    assertThat(run(OK, "logout")).contains("Logged out");
    run(FAILURE, "token list");
    assertThat(admin(OK, "token list --all")).doesNotContainPattern("session +ivy");
  }
}
