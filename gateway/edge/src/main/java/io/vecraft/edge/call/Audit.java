package io.vecraft.edge.call;

import java.util.Map;

/**
 * Takes the events that only a service knows: logins, and changes of access. Refusals, wrong
 * credentials and reads are recorded for all calls in one place, so no service reports them.
 *
 * <p>No argument may hold a secret. Safe for concurrent use; no method blocks or throws.
 */
public interface Audit {
  /** Records nothing. */
  Audit NONE =
      new Audit() {
        @Override
        public void login(Call call, String principal, String credential) {}

        @Override
        public void loginFailed(Call call, String principal) {}

        @Override
        public void changed(Call call, String subject, Map<String, String> details) {}
      };

  /**
   * A password was accepted.
   *
   * @param principal the user's name in the journal
   * @param credential id of the session that was created
   */
  void login(Call call, String principal, String credential);

  /**
   * A password was refused.
   *
   * @param principal the user's name in the journal; empty if there is no such user. Never the name
   *     that was typed, which may be a password
   */
  void loginFailed(Call call, String principal);

  /**
   * The call has changed an identity, a role, a key or a token.
   *
   * @param subject its kind and name, such as {@code key 0123456789abcdef} or {@code role reader}
   * @param details what it is now, such as {@code grants}; may be empty
   */
  void changed(Call call, String subject, Map<String, String> details);
}
