package io.vecraft.edge.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.edge.auth.SignedTokens.Claims;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The settings of the manual, with tokens in the shapes that the providers document. Only the place
 * of the keys is replaced.
 */
class ProvidersTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Signer KEY = Signer.of("k1", "RS256", "RSA", 2048);
  private static final long NOW_S = 1_800_000_000;
  private static final String HOUR = "'iat':1800000000,'exp':1800003600,";

  @TempDir Path directory;

  /** The entry under a heading, with the additions of its text that begin with a field. */
  private Issuers documented(String provider, String... additions) throws IOException {
    String page = Files.readString(Path.of("../../docs/operations/issuers.md"));
    Matcher section =
        Pattern.compile("(?s)### " + provider + "\n\n```json\n(.*?)```(.*?)\n#").matcher(page);
    assertThat(section.find()).isTrue();
    var entry = (ObjectNode) JSON.readTree(section.group(1));
    for (String field : additions) {
      Matcher addition = Pattern.compile("`(\"" + field + "\": [^`]+)`").matcher(section.group(2));
      assertThat(addition.find()).isTrue();
      entry.setAll((ObjectNode) JSON.readTree("{" + addition.group(1) + "}"));
    }
    Path settings = directory.resolve("issuers.json");
    assertThat(IssuerFile.parse("{\"issuers\":[" + entry + "]}", settings)).hasSize(1);
    Files.writeString(directory.resolve("keys"), "{\"keys\":[" + KEY.jwk() + "]}");
    entry.put("keys_file", "keys").remove("keys_url");
    Files.writeString(settings, "{\"issuers\":[" + entry + "]}");
    return new Issuers(settings, () -> NOW_S * 1_000, System::nanoTime);
  }

  private static Claims verify(Issuers issuers, String claims) {
    return issuers.verify(KEY.sign("{'alg':'RS256','typ':'JWT','kid':'k1'}", "{" + claims + "}"));
  }

  private static void refused(Issuers issuers, String claims, String reason) {
    assertThatThrownBy(() -> verify(issuers, claims)).hasMessageContaining(reason);
  }

  @Test
  void keycloak() throws IOException {
    String token =
        HOUR
            + """
            'iss':'https://HOST/realms/REALM','aud':['vecraft','account'],'sub':'f81d4fae',
            'typ':'Bearer','azp':'portal','sid':'s','scope':'openid organization profile',
            'realm_access':{'roles':['offline_access','default-roles-realm']},
            'email_verified':false,'groups':['/engineers'],'organization':['acme']
            """;
    Issuers issuers = documented("Keycloak");
    assertThat(verify(issuers, token).groups()).containsExactly("/engineers");
    refused(issuers, token.replace("Bearer", "ID"), "it is an ID token");
    refused(issuers, token.replace("Bearer", "Logout"), "of the kind logout");
    assertThat(verify(documented("Keycloak", "tenant_claim"), token).tenant()).contains("acme");
  }

  @Test
  void entraId() throws IOException {
    String second =
        HOUR
            + """
            'iss':'https://login.microsoftonline.com/TENANT/v2.0','aud':'CLIENT','ver':'2.0',
            'sub':'pairwise','oid':'690222be','tid':'TENANT','azp':'portal','scp':'access_as_user',
            'roles':['Reader'],
            """;
    Issuers issuers = documented("Entra ID");
    Claims user = verify(issuers, second + "'groups':['0e129f6b']");
    assertThat(user.subject()).isEqualTo("690222be");
    assertThat(user.groups()).containsExactly("0e129f6b");
    assertThat(user.lacksGroups()).isFalse();
    for (String overage : List.of("'_claim_names':{'groups':'src1'}", "'hasgroups':true")) {
      assertThat(verify(issuers, second + overage).lacksGroups()).isTrue();
      Claims byRoles = verify(documented("Entra ID", "groups_claim"), second + overage);
      assertThat(byRoles.groups()).containsExactly("Reader");
      assertThat(byRoles.lacksGroups()).isFalse();
    }
    refused(issuers, second + "'nonce':'n'", "it is an ID token");

    String managedIdentity =
        """
        'iss':'https://sts.windows.net/TENANT/','aud':'api://CLIENT','ver':'1.0','idtyp':'app',
        'iat':1799999700,'nbf':1799999700,'exp':1800086400,'sub':'77aa','oid':'77aa'
        """;
    assertThat(verify(issuers, managedIdentity).subject()).isEqualTo("77aa");
    refused(issuers, managedIdentity.replace("TENANT", "OTHER"), "sts.windows.net/OTHER/");
    refused(issuers, managedIdentity.replace("1800086400", "1800172800"), "max_lifetime_s");
  }

  @Test
  void google() throws IOException {
    String token =
        HOUR
            + """
            'aud':'CLIENT','azp':'CLIENT','sub':'10769150350006150715113082367','at_hash':'h',
            'nonce':'n','email':'ana@example.org','email_verified':true,'hd':'example.org',
            """;
    for (String iss : List.of("https://accounts.google.com", "accounts.google.com")) {
      Claims claims = verify(documented("Google"), token + "'iss':'" + iss + "'");
      assertThat(claims.subject()).isEqualTo("10769150350006150715113082367");
      assertThat(claims.groups()).containsExactly("example.org");
    }
  }

  @Test
  void okta() throws IOException {
    String token =
        HOUR
            + """
            'ver':1,'jti':'AT.x','iss':'https://HOST/oauth2/default','aud':'api://default',
            'cid':'0oa1','uid':'00u1','scp':['openid'],'sub':'ana@example.org','groups':['Everyone']
            """;
    Claims claims = verify(documented("Okta"), token);
    assertThat(claims.subject()).isEqualTo("00u1");
    assertThat(claims.groups()).containsExactly("Everyone");
    refused(documented("Okta"), token.replace("api://default", "0oa1"), "but \"0oa1\"");
  }

  @Test
  void auth0() throws IOException {
    String token =
        """
        'iss':'https://HOST/','sub':'auth0|123456','iat':1800000000,'exp':1800086400,'azp':'c',
        'aud':['https://vecraft.example.org','https://HOST/userinfo'],'scope':'openid write',
        'permissions':['read:handbook'],'org_id':'org_9ybsU1dN2dKfDkBi'
        """;
    Claims claims = verify(documented("Auth0", "tenant_claim"), token);
    assertThat(claims.subject()).isEqualTo("auth0|123456");
    assertThat(claims.grants()).contains(List.of("read:handbook"));
    assertThat(claims.tenant()).contains("org_9ybsU1dN2dKfDkBi");
    assertThat(verify(documented("Auth0"), token).tenant()).isEmpty();
  }
}
