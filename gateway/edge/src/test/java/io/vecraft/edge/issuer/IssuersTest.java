package io.vecraft.edge.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;
import com.sun.net.httpserver.HttpServer;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.edge.auth.SignedTokens.Claims;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuersTest {
  private static final Signer KEY = Signer.ec("one");
  private static final Signer OTHER = Signer.ec("two");
  private static final long NOW_MS = 1_000_000_000;
  private static final String OURS = "'iss':'https://login.example','aud':'vecraft'";
  private static final String VALID = "{" + OURS + ",'sub':'ana','exp':1000600}";
  private static final String ENTRY =
      "'name':'sso','issuer':'https://login.example','audience':'vecraft','max_grants':['write']";

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger requests = new AtomicInteger();
  private final HttpServer provider =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private volatile String served = "";

  @TempDir Path directory;

  IssuersTest() throws IOException {
    provider.createContext(
        "/",
        exchange -> {
          byte[] body = served.getBytes(StandardCharsets.UTF_8);
          requests.incrementAndGet();
          exchange.sendResponseHeaders(body.length == 0 ? 503 : 200, body.length == 0 ? -1 : 0);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    provider.start();
  }

  @AfterEach
  void stop() {
    provider.stop(0);
  }

  private String url() {
    return "http://127.0.0.1:" + provider.getAddress().getPort() + "/keys";
  }

  private Path settings(String fields) throws IOException {
    String text = "{'issuers':[{" + fields + "}]}";
    return Files.writeString(directory.resolve("issuers.json"), text.replace('\'', '"'));
  }

  private Issuers open(String fields) throws IOException {
    return new Issuers(settings(fields), () -> NOW_MS, nanos::get);
  }

  private Issuers withKeys(String keys, String more) throws IOException {
    Files.writeString(directory.resolve("keys"), keys);
    return open(ENTRY + ",'keys_file':'keys'" + more);
  }

  private static String set(String... keys) {
    return "{\"keys\":[" + String.join(",", keys) + "]}";
  }

  private static void refused(Issuers issuers, String token, String reason) {
    assertThatThrownBy(() -> issuers.verify(token))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED))
        .hasMessageContaining(reason)
        .hasMessageNotContaining(token.substring(0, 12))
        .hasNoCause();
  }

  @Test
  void everyFamilyOfAlgorithmsWorksWithEveryFormOfKeys() throws IOException {
    Signer rsa = Signer.of("rsa", "RS256", "RSA", 2048);
    Signer pss = new Signer("rsa", "PS256", rsa.pair());
    for (Signer signer : List.of(rsa, pss, KEY, Signer.of("ed", "EdDSA", "Ed25519", 255))) {
      String token = signer.sign(VALID);
      String[] parts = token.split("\\.", -1);
      String changed = parts[0] + "." + Signer.part(VALID.replace("ana", "bob")) + "." + parts[2];
      for (String keys :
          List.of(signer.jwk(), set(OTHER.jwk(), signer.jwk()), OTHER.pem() + signer.pem())) {
        Issuers issuers = withKeys("\uFEFF" + keys, "");
        assertThat(issuers.verify(token).subject()).isEqualTo("ana");
        refused(issuers, changed, "not signed with a key of its issuer");
      }
    }
    refused(withKeys(rsa.pem(), ",'algorithms':['RS256']"), pss.sign(VALID), "algorithm");
  }

  @Test
  void claimsNameSubjectGroupsAndTenant() throws IOException {
    Issuers issuers =
        withKeys(
            KEY.pem(),
            ",'subject_claim':'oid','groups_claim':'realm.roles','tenant_claim':'https://a.b/t'");
    String common = "{'iss':'https://login.example','aud':['x','vecraft'],'exp':1000600,'oid':7,";
    String all = "'realm':{'roles':['a','b']},'https://a.b/t':'t42','grants':['read:docs']}";
    assertThat(issuers.verify(KEY.sign(common + all)))
        .isEqualTo(
            new Claims(
                "sso",
                "7",
                List.of("a", "b"),
                false,
                Optional.of("t42"),
                Optional.empty(),
                List.of("write"),
                List.of(),
                1_000_660_000));
    Claims few = issuers.verify(KEY.sign(common + "'realm':{'roles':'a'},'https://a.b/t':42}"));
    assertThat(few.groups()).containsExactly("a");
    refused(issuers, KEY.sign(common + "'x':1}"), "it has no claim https://a.b/t");
    refused(issuers, KEY.sign(common + "'https://a.b/t':'a/b'}"), "names no tenant");
    assertThat(issuers.verify(KEY.sign(common + "'https://a.b/t':['a']}")).tenant()).contains("a");
    refused(issuers, KEY.sign(common + "'https://a.b/t':['a','b']}"), "lists 2 tenants");
    refused(issuers, KEY.sign(common + "'https://a.b/t':[]}"), "lists 0 tenants");
    refused(issuers, KEY.sign(common + "'https://a.b/t':[null]}"), "it has no claim");
    refused(issuers, KEY.sign(common + "'https://a.b/t':{'id':'a'}}"), "must be a text");
    refused(issuers, KEY.sign(common + "'realm':{'roles':[1]}}"), "must be a list of texts");
  }

  @Test
  void aTokenStatesItsGrantsOnlyIfTheSettingsNameTheClaim() throws IOException {
    String start = "{" + OURS + ",'sub':'ana','exp':1000600,'grants':";
    String token = KEY.sign(start + "['read:docs']}");
    assertThat(withKeys(KEY.pem(), "").verify(token).grants()).isEmpty();

    Issuers issuers = withKeys(KEY.pem(), ",'grants_claim':'grants'");
    assertThat(issuers.verify(token).grants()).contains(List.of("read:docs"));
    refused(issuers, KEY.sign(VALID), "it has no claim grants");
    refused(issuers, KEY.sign(start + "null}"), "it has no claim grants");
    assertThat(
            issuers.verify(KEY.sign(start + "['read:a*b','offline_access','read:a b']}")).grants())
        .contains(List.of("read:a b"));
    assertThat(issuers.verify(KEY.sign(start + "'read:docs  openid User.Read'}")).grants())
        .contains(List.of("read:docs", "openid"));
    refused(issuers, KEY.sign(start + "{'read':true}}"), "its claim grants must be a list");
  }

  @Test
  void aServiceAccountIsNamedByItsNamespace() throws IOException {
    Issuers issuers = withKeys(KEY.pem(), ",'kind':'kubernetes'");
    Claims claims =
        issuers.verify(KEY.sign(VALID.replace("ana", "system:serviceaccount:shop:api")));
    assertThat(claims.subject()).isEqualTo("shop/api");
    assertThat(claims.groups()).containsExactly("shop");
    refused(issuers, KEY.sign(VALID.replace("ana", "system:node:a")), "no service account");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'exp':999941                                |
          'exp':999940                                | it expired at 1970-01-12T13:45:40Z
          'x':1                                       | it has no claim exp
          'exp':'1000600'                             | not a signed JSON Web Token
          'exp':1000600,'nbf':1000060                 |
          'exp':1000600,'nbf':1000061                 | it is not valid before
          'exp':1000600,'iat':1000061                 | it is not valid before
          'exp':1003000,'iat':999400                  |
          'exp':1003001,'iat':999400                  | valid for more than 3600 s
          'exp':1003661                               | valid for more than 3600 s
          """)
  void timesAreChecked(String claims, String reason) throws IOException {
    Issuers issuers = withKeys(KEY.pem(), ",'max_lifetime_s':3600");
    String token = KEY.sign("{" + OURS + ",'sub':'ana'," + claims + "}");
    if (reason == null) {
      assertThat(issuers.verify(token).expiresMs()).isGreaterThan(NOW_MS);
    } else {
      refused(issuers, token, reason);
    }
  }

  @Test
  void whatNoTrustedKeyHasSignedForUsIsRefused() throws Exception {
    Issuers issuers = withKeys(KEY.pem(), "");
    refused(
        issuers, Signer.part("{'alg':'none'}") + "." + Signer.part(VALID) + ".", "not a signed");

    String content = Signer.part("{'alg':'HS256'}") + "." + Signer.part(VALID);
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(KEY.pem().getBytes(StandardCharsets.US_ASCII), "HmacSHA256"));
    byte[] shared = mac.doFinal(content.getBytes(StandardCharsets.US_ASCII));
    refused(issuers, content + "." + Base64URL.encode(shared), "algorithm");

    refused(issuers, KEY.sign(VALID.replace("vecraft", "other")), "name vecraft, but \"other\"");
    refused(issuers, KEY.sign(VALID.replace(",'aud':'vecraft'", "")), "aud does not name");
    refused(
        issuers, KEY.sign(VALID.replace(".example", ".example/")), "is \"https://login.example/\"");
    refused(issuers, KEY.sign(VALID.replace("https", "\\n\\u202e")), "is \"??://login.example\"");
    refused(issuers, KEY.sign(VALID.replace("'sub':'ana',", "")), "it has no claim sub");
    refused(issuers, KEY.sign(VALID.replace("ana", "a\\nb")), "printable");
    refused(issuers, KEY.sign(VALID.replace("ana", "a".repeat(13_000))), "at most 16384");
    refused(issuers, KEY.sign("{'alg':'ES256','typ':'logout+jwt'}", VALID), "typ");
    refused(issuers, KEY.sign("{'alg':'ES256','crit':['x'],'x':1}", VALID), "crit");
    refused(issuers, KEY.sign(VALID) + "!", "the key is not valid");

    served = set(OTHER.jwk());
    for (String source : List.of("'jku':'" + url() + "'", "'jwk':" + OTHER.jwk())) {
      String token = OTHER.sign("{'alg':'ES256','kid':'two'," + source + "}", VALID);
      issuers.fetchKeyOf(token).join();
      refused(issuers, token, "not signed with a key of its issuer");
    }
    assertThat(requests).hasValue(0);
  }

  @Test
  void changedFilesApplyAndInvalidOnesLeaveTheLastInForce() throws IOException {
    Issuers issuers = withKeys(KEY.pem(), "");
    long generation = issuers.generation();
    Files.writeString(directory.resolve("keys"), "half written");
    settings("'name':");
    issuers.poll();
    assertThat(issuers.generation()).isEqualTo(generation);
    assertThat(issuers.stale()).isEqualTo(Map.of("sso", 1.0));
    issuers.verify(KEY.sign(VALID));

    Files.writeString(directory.resolve("keys"), OTHER.pem());
    settings(ENTRY.replace("write", "read") + ",'keys_file':'keys'");
    issuers.poll();
    assertThat(issuers.generation()).isGreaterThan(generation);
    assertThat(issuers.stale()).isEqualTo(Map.of("sso", 0.0));
    refused(issuers, KEY.sign(VALID), "not signed");
    assertThat(issuers.verify(OTHER.sign(VALID)).mostGrants()).containsExactly("read");

    Files.writeString(directory.resolve("keys"), set());
    issuers.poll();
    refused(issuers, OTHER.sign(VALID), "not signed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
                 | 'events':{'http://schemas.openid.net/event/backchannel-logout':{}} | claim events
          true   | 'cnf':{'jkt':'x'}                 | claim cnf
          true   | 'typ':'Refresh'                   | of the kind refresh
                 | 'typ':'Offline'                   | of the kind offline
                 | 'token_type':'refresh'            | of the kind refresh
                 | 'typ':'ID'                        | it is an ID token
          true   | 'typ':'ID'                        |
                 | 'nonce':'n','at_hash':'h'         |
                 | 'token_use':'id'                  |
          false  | 'token_use':'id'                  | it is an ID token
          false  | 'nonce':'n'                       | it is an ID token
          false  | 'nonce':'n','typ':'Bearer'        |
          false  | 'type':'customer','events':['a']  |
          """)
  void onlyTokensForTheirBearerAreAccepted(String idTokens, String claims, String reason)
      throws IOException {
    Issuers issuers = withKeys(KEY.pem(), ",'id_tokens':" + idTokens);
    String token = KEY.sign(VALID.replace("}", "," + claims + "}"));
    if (reason == null) {
      assertThat(issuers.verify(token).subject()).isEqualTo("ana");
    } else {
      refused(issuers, token, reason);
    }
  }

  @Test
  void anAddressThatIsNotVerifiedNamesNoCaller() throws IOException {
    Issuers issuers = withKeys(KEY.pem(), ",'subject_claim':'email'");
    String start = "{" + OURS + ",'exp':1000600,'email':'a@b.example'";
    for (String flag : List.of("}", ",'email_verified':true}", ",'email_verified':'true'}")) {
      assertThat(issuers.verify(KEY.sign(start + flag)).subject()).isEqualTo("a@b.example");
    }
    for (String flag :
        List.of("'email_verified':false", "'email_verified':'false'", "'xms_edov':false")) {
      String token = KEY.sign(start + "," + flag + "}");
      refused(issuers, token, "its claim email is not verified");
      assertThat(issuers.principalOf(token)).isEmpty();
    }
    String bySub = KEY.sign(VALID.replace("}", ",'email_verified':false}"));
    assertThat(withKeys(KEY.pem(), "").verify(bySub).subject()).isEqualTo("ana");
  }

  /** The first key with further members, and members that cannot be read. */
  private static List<String> unusableMembers() {
    return Stream.concat(
            Stream.of("'use':'enc'", "'key_ops':['encrypt']", "'alg':'ECDH-ES'", "'d':'AQ'")
                .map(more -> "{" + more + "," + KEY.jwk().substring(1)),
            Stream.of(
                "{'kty':'EC','crv':'BP-256','x':'AQ','y':'AQ'}",
                "{'kty':'EC','crv':'P-256','x':'AQ','y':'AQ'}",
                "{'kty':'OKP','crv':'Ed25519','x':'AQ'}",
                "{'kty':'RSA','e':'AQAB'}",
                "{'kty':'oct','k':'AQ'}",
                "{'kty':'AKP'}",
                "null",
                "7"))
        .map(member -> member.replace('\'', '"'))
        .toList();
  }

  @Test
  void aMemberThatCannotVerifySpoilsNoOtherAndKeepsNoEarlierKey() throws IOException {
    Issuers issuers = open(ENTRY + ",'keys_url':'" + url() + "'");
    served = set(String.join(",", unusableMembers()), OTHER.jwk());
    fetchAfter(Duration.ZERO, issuers, OTHER.sign(VALID));
    issuers.verify(OTHER.sign(VALID));
    refused(issuers, KEY.sign(VALID), "not signed");

    served = set(String.join(",", unusableMembers()));
    fetchAfter(IssuerKeys.PAUSE, issuers, KEY.sign(VALID));
    refused(issuers, OTHER.sign(VALID), "not signed");

    String weak = Signer.of("weak", "RS256", "RSA", 1024).pem();
    withKeys(weak + Signer.pem("EC PARAMETERS", new byte[8]) + KEY.pem(), "")
        .verify(KEY.sign(VALID));
  }

  @Test
  void aFileWithoutTheKeyEndsItsTokensAtOnceAndAfterARestart() throws IOException {
    for (String left : List.of("", " \n", "# revoked\n", "#" + KEY.pem() + OTHER.pem(), set())) {
      Issuers issuers = withKeys(KEY.pem(), "");
      long generation = issuers.generation();
      Files.writeString(directory.resolve("keys"), left);
      issuers.poll();
      assertThat(issuers.generation()).isGreaterThan(generation);
      refused(issuers, KEY.sign(VALID), "not signed");
      refused(withKeys(left, ""), KEY.sign(VALID), "not signed");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "keys,,3",
    "keys,{,3",
    "issuers.json,,3",
    "issuers.json,'',3",
    "issuers.json,{,86400"
  })
  void aFileThatIsMissingOrInvalidHoldsForALimitedTime(String name, String text, int seconds)
      throws IOException {
    Issuers issuers = withKeys(KEY.pem(), "");
    Path file = directory.resolve(name);
    String valid = Files.readString(file);
    Files.delete(file);
    if (text != null) {
      Files.writeString(file, text);
    }
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    issuers.poll();
    issuers.verify(KEY.sign(VALID));

    long generation = issuers.generation();
    nanos.incrementAndGet();
    issuers.poll();
    assertThat(issuers.generation()).isGreaterThan(generation);
    refused(issuers, KEY.sign(VALID), "issuer");
    assertThat(issuers.stale()).isEqualTo(Map.of("sso", 1.0));

    Files.writeString(file, valid);
    issuers.poll();
    issuers.verify(KEY.sign(VALID));
  }

  /** Lets time pass, and waits as a call with the token does. */
  private void fetchAfter(Duration time, Issuers issuers, String token) {
    nanos.addAndGet(time.toNanos());
    assertThat(issuers.lacksKeyOf(token)).isTrue();
    issuers.fetchKeyOf(token).join();
  }

  @Test
  void keysOfAUrlAreFetchedWhenATokenNeedsThemAndOutlastAnOutage() throws IOException {
    Issuers issuers = open(ENTRY + ",'keys_url':'" + url() + "'");
    String first = KEY.sign(VALID);
    String second = OTHER.sign(VALID);
    fetchAfter(Duration.ZERO, issuers, first);
    assertThatThrownBy(() -> issuers.verify(first))
        .isInstanceOfSatisfying(
            VecraftException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));

    served = set(KEY.jwk());
    fetchAfter(IssuerKeys.PAUSE, issuers, first);
    issuers.verify(first);
    assertThat(issuers.lacksKeyOf(first)).isFalse();
    fetchAfter(IssuerKeys.PAUSE, issuers, second);
    refused(issuers, second, "not signed");

    served = "";
    fetchAfter(IssuerKeys.OUTAGE_MAX, issuers, second);
    issuers.verify(first);
    fetchAfter(IssuerKeys.PAUSE, issuers, second);
    assertThatThrownBy(() -> issuers.verify(first)).hasMessageContaining("cannot be fetched");
    assertThat(requests).hasValue(5);
  }

  @Test
  void aKeyThatTheProviderHasRemovedEndsWithTheNextRenewal() throws IOException {
    served = set(KEY.jwk());
    Issuers issuers = open(ENTRY + ",'keys_url':'" + url() + "'");
    fetchAfter(Duration.ZERO, issuers, KEY.sign(VALID));
    long generation = issuers.generation();
    served = set(OTHER.jwk());
    nanos.addAndGet(IssuerKeys.RENEWAL.toNanos());
    issuers.poll();
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> issuers.generation() > generation);
    refused(issuers, KEY.sign(VALID), "not signed");
    assertThat(requests).hasValue(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'keys_file':'none'                                  | none cannot be used: the file does not exist
          'x':1                                               | issuers[0].x: unknown field
          'groups_claim':'g'                                  | exactly one of keys_url and keys_file
          'keys_url':'http://login.example/keys'              | issuers[0].keys_url: https://HOST/PATH
          'keys_url':'https://a:hidden@login.example/keys'    | without a user
          'keys_file':'k','algorithms':['HS256']              | HS256 is not one of
          'keys_file':'k','algorithms':['none']               | none is not one of
          'keys_file':'k','max_lifetime_s':'1h'               | a whole number from 1 to
          'keys_file':'k','kind':'kubernetes','tenant_claim':'t' | does not apply
          'keys_file':'k','id_tokens':'no'                    | id_tokens: true or false
          'keys_file':'k','shared_collections':['a']          | only together with tenant_claim
          'keys_file':'k','tenant_claim':'t','shared_collections':['a*b'] | shared_collections[0]: a star
          'keys_file':'k','name':'hidden'                     | has a field twice (line 1
          'keys_file':'k'},{'name':'u'                        | issuers[1].name
          'keys_file':'k'},{'name':'b','issuer':'b','audience':'a','keys_file':'k' | issuers[1].max_grants: a list
          """)
  void wrongSettingsFailTheStartAndNameTheirField(String fields, String reason) {
    assertThatThrownBy(() -> open(ENTRY + "," + fields))
        .isInstanceOf(VecraftException.class)
        .hasMessageContainingAll("issuers.json", reason)
        .hasMessageNotContaining("hidden");
  }

  @Test
  void wrongKeysAreNamedForWhatTheyAre() {
    Map.of(
            Signer.pem("PRIVATE KEY", KEY.pair().getPrivate().getEncoded()),
            "the public key only",
            "{\"kty\":\"oct\",\"k\":\"aGlkZGVu\"}",
            "the public key only",
            Signer.of("weak", "RS256", "RSA", 1024).pem(),
            "RSA of 2048 bits or more",
            "{\"jwks_uri\":\"x\"}",
            "the keys are at the URL in its field jwks_uri",
            "<html>",
            "a JSON Web Key Set is needed")
        .forEach((keys, reason) ->
            assertThatThrownBy(() -> withKeys(keys, "")).hasMessageContaining(reason));
  }

  @Test
  void theDocsListEveryField() throws IOException {
    String page = Files.readString(Path.of("../../docs/operations/issuers.md"));
    assertThat(IssuerFile.FIELDS).allSatisfy(field -> assertThat(page).contains("| `" + field));
  }
}
