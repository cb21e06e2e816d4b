//! Password reset: a user who identifies their account receives a link by email with which they choose a new password.
//!
//! The link is always sent to the account's stored address, regardless of who asks and what they typed. Anonymous
//! callers learn nothing: unknown names and addresses get the same response, after the same amount has been written.

use std::net::IpAddr;
use std::time::Duration;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::events::outbox;
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::users::user::Users;
use woad_identity::{Caller, RealmId, RecordKey as _, TxResult, text, unchecked};

use crate::email::{
    EmailKind, EmailRecipient, EmailRequest, LinkRandomness, absolute_url, is_email_enabled, send,
    try_acquire_email_quota,
};

/// The lifetime of the link. It is short because the link is as good as the password and stays in a mailbox.
pub const LINK_LIFETIME: Duration = password_reset_link::MAX_LIFETIME;
/// The maximum number of accounts that get an email when several share one address.
pub const MAX_ACCOUNTS: usize = 3;

/// No email can be sent at the moment, to any user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many emails are waiting to be sent: try again later")]
pub struct OutboxBusyError;

/// Returns whether users of this realm can reset their password by email.
#[must_use]
pub fn is_available(realm: &Realm, has_mail_server: bool) -> bool {
    match realm.password_reset_by_email.as_str() {
        "off" => false,
        "on" if has_mail_server => true,
        _ => is_email_enabled(realm),
    }
}

/// An anonymous request for a reset link.
#[derive(Clone, Copy, Debug, Default)]
pub struct ResetRequest<'a> {
    /// The user name or email address, as it was typed.
    pub login: &'a str,
    /// The requester's IP address.
    pub client_ip: Option<IpAddr>,
    /// The language of the requester's page, used unless the user has chosen one. May be empty.
    pub language: &'a str,
}

/// Emails a reset link to the users with the requested user name or email address.
/// `randomness` holds randomness for each account that may get an email, so it should have [`MAX_ACCOUNTS`] entries.
///
/// # Errors
/// Inner error: [`OutboxBusyError`], regardless of which account was requested.
pub fn request_reset(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    has_mail_server: bool,
    request: ResetRequest<'_>,
    randomness: &[LinkRandomness],
    caller: &Caller,
) -> TxResult<(), OutboxBusyError> {
    if !is_available(&realm.row, has_mail_server) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if outbox::is_rejecting(tx, &outbox::Queue::emails(&realm.key), EmailKind::ForgottenPassword.priority())? {
        return Ok(TxDecision::NoWrite(Err(OutboxBusyError)));
    }
    let login = text::trim(request.login);
    // Rate-limit by the typed text, not by the mailbox that it resolves to. Once an address has reached its limit the
    // response is faster, which would reveal whose address it is.
    if !try_acquire_email_quota(tx, &realm.key, login, request.client_ip)? {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let users = find_users(tx, &realm.key, login)?;
    let mut sent = false;
    for (user, randomness) in users.iter().zip(randomness) {
        sent |= send_reset_link(tx, realm, user, request.language, randomness, caller)?;
    }
    if let (false, Some(LinkRandomness { token, .. })) = (sent, randomness.first()) {
        password_reset_link::create_decoy(
            tx,
            &realm.key,
            LinkKind::ForgottenPassword,
            token.hash(),
            LINK_LIFETIME,
            caller,
        )?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// Finds the user with this user name, or else the users with this email address.
fn find_users(read: &dyn Read, realm: &RealmId, login: &str) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    match unchecked::user::find_by_name(read, realm, login)? {
        Some(user) => Ok(vec![user]),
        None => unchecked::user::find_by_email(read, realm, login),
    }
}

/// Emails a reset link to one user. Returns `false` if no link would work for them or they have no email address.
fn send_reset_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: &StoredRecord<Users>,
    language: &str,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> Result<bool, AbortError> {
    let Some(mut recipient) = EmailRecipient::from_user(&user.row) else { return Ok(false) };
    recipient.language = format!("{},{language}", recipient.language);
    if woad_identity::users::identity_source::password_source(tx, user)?.is_some() {
        return Ok(false);
    }
    let topic = format!("forgotten-password/{}", user.id());
    if let Some(source) = woad_identity::authentication::password::find_forbidding_source(tx, user)? {
        let provider = source.row.display_name().unwrap_or(source.source_id().as_str());
        let values =
            json!({ "user": user.row.user_name, "provider": provider, "link": absolute_url(&realm.row, "/login") });
        let email_request = EmailRequest {
            kind: EmailKind::ExternalSignIn,
            recipient: &recipient,
            values,
            topic: &topic,
            valid_until: None,
        };
        let _ = send(tx, realm, &email_request, randomness.message_id_bytes)?;
        return Ok(false);
    }
    let kind = LinkKind::ForgottenPassword;
    // Only the owner of the mailbox sees the link, so the requester needs no permission.
    let created = password_reset_link::create(
        tx,
        &realm.key,
        user.id(),
        kind,
        randomness.token.hash(),
        LINK_LIFETIME,
        &unchecked::elevated_caller(caller),
    )?
    .into_inner();
    let Ok(created) = created else { return Ok(false) };
    let url = absolute_url(&realm.row, &format!("/link/{}", randomness.token.reveal()));
    let values = json!({ "user": user.row.user_name, "link": url, "minutes": LINK_LIFETIME.as_secs() / 60 });
    let email_kind = EmailKind::ForgottenPassword;
    let email_request = EmailRequest {
        kind: email_kind,
        recipient: &recipient,
        values,
        topic: &topic,
        valid_until: Some(created.expires_at),
    };
    // An imported address may be undeliverable. The requester must not learn that.
    let _ = send(tx, realm, &email_request, randomness.message_id_bytes)?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use woad_identity::UserId;
    use woad_identity::events::outbox::{EmailContent, MessageContent, MessageKind, MessageState};
    use woad_identity::opaque_token::TokenHash;
    use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
    use woad_test_realm::{ANNA, TestRealm, cheap_password_hash, vo};

    use super::*;

    fn new_fixture(language: &str) -> TestRealm {
        let fixture = TestRealm::new(woad_identity::tables());
        let settings = SettingsPatch { mail_language: Some(language.into()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        fixture.insert_anna();
        fixture
    }

    fn request_reset_for(fixture: &TestRealm, login: &str) {
        let randomness = [0, 1, 2].map(|number| {
            let mut token = [number; 32];
            token[..8].copy_from_slice(&fixture.revision().0.to_be_bytes());
            LinkRandomness::new(token, token[..10].try_into().unwrap())
        });
        let anonymous = Caller::anonymous(None, "r1");
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            request_reset(tx, &realm, true, ResetRequest { login, ..ResetRequest::default() }, &randomness, &anonymous)
        });
    }

    /// Returns the queued emails, newest first.
    fn queued_emails(fixture: &TestRealm) -> Vec<EmailContent> {
        let read = fixture.memory_store.with_view(|view| {
            let queued = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())?;
            queued
                .iter()
                .map(|email| outbox::load_entry(view, &email.key, &Caller::system()))
                .collect::<Result<Vec<_>, _>>()
        });
        let content = read.unwrap().into_iter().flatten().filter_map(|entry| entry.content);
        content
            .map(|content| if let MessageContent::Email(email) = content { email } else { panic!("a webhook") })
            .collect()
    }

    fn count_audit_events(fixture: &TestRealm) -> u64 {
        fixture.memory_store.with_view(|view| Ok(view.audit_head(vo().as_str())?.count)).unwrap()
    }

    fn extract_link_token(email: &EmailContent) -> TokenHash {
        let link = email.text.lines().find(|line| line.starts_with("https://")).unwrap();
        TokenHash::from_presented(link.strip_prefix("https://iam.example.org/link/").unwrap()).unwrap()
    }

    #[test]
    fn emailed_link_sets_the_password_once() {
        let fixture = new_fixture("en");
        request_reset_for(&fixture, " ANNA\u{200b}");
        let [email] = queued_emails(&fixture).try_into().unwrap();
        assert_eq!((email.to.as_str(), email.subject.as_str()), ("anna@example.org", "A new password at vo"));
        let hash = extract_link_token(&email);
        let anonymous = Caller::anonymous(None, "r2");
        let redeem = || {
            fixture
                .memory_store
                .run(|tx| password_reset_link::redeem(tx, &vo(), &hash, &cheap_password_hash(), &anonymous))
                .unwrap()
        };
        assert_eq!((redeem(), redeem()), (Ok(ANNA), Err(password_reset_link::InvalidLinkError)));
        let verified = fixture
            .memory_store
            .with_view(|view| Ok(unchecked::user::get(view, &vo(), ANNA)?.unwrap().row.emails[0].verified));
        assert!(verified.unwrap(), "using the link verifies the email address");
    }

    #[test]
    fn a_providers_user_gets_a_first_password_only_where_it_is_allowed() {
        const UNA: UserId = UserId([2; 16]);
        let fixture = new_fixture("en");
        let system = Caller::system();
        fixture.insert_user(UNA, "una", "", None);
        let set_local_passwords =
            |value| fixture.assign_to_oidc_source(UNA, &[("name", "The University"), ("local_passwords", value)]);
        let set_password = || {
            fixture
                .memory_store
                .run(|tx| woad_identity::authentication::password::set(tx, &vo(), UNA, &cheap_password_hash(), &system))
                .unwrap()
        };
        let is_valid = |email: &EmailContent| {
            fixture
                .memory_store
                .with_view(|view| password_reset_link::validate(view, &vo(), &extract_link_token(email)))
                .unwrap()
                .is_ok()
        };
        let request_email = || {
            fixture.advance_time(Duration::from_mins(30));
            request_reset_for(&fixture, "una");
            queued_emails(&fixture).remove(0)
        };

        set_local_passwords("false");
        let text = request_email().text;
        assert!(text.contains("Sign in with The University") && !text.contains("/link/"), "{text}");
        assert!(set_password().is_err());

        set_local_passwords("true");
        let email = request_email();
        assert!(is_valid(&email));
        set_local_passwords("false");
        assert!(!is_valid(&email), "the link is checked again when it is used");

        set_local_passwords("true");
        set_password().unwrap();
        set_local_passwords("false");
        assert!(is_valid(&request_email()), "an existing password can be reset");
        set_password().unwrap();
    }

    #[test]
    fn link_expires_after_an_hour() {
        let fixture = new_fixture("en");
        request_reset_for(&fixture, "anna@example.org");
        let hash = extract_link_token(&queued_emails(&fixture)[0]);
        let is_live = || {
            fixture.memory_store.with_view(|view| password_reset_link::validate(view, &vo(), &hash)).unwrap().is_ok()
        };
        assert!(is_live());
        fixture.advance_time(LINK_LIFETIME);
        assert!(!is_live());
    }

    #[test]
    fn unknown_names_get_the_same_response_and_cause_as_many_writes() {
        let fixture = new_fixture("en");
        fixture.insert_user(UserId([7; 16]), "ben", "Ben", None);
        fixture.set_user_active(UserId([7; 16]), false);
        let measure_writes = |login: &str| {
            let revision = fixture.revision();
            let before = count_audit_events(&fixture);
            request_reset_for(&fixture, login);
            (fixture.revision() > revision, count_audit_events(&fixture) - before)
        };
        for login in ["anna", "unknown@example.org", "anna@example.com", "ben", "", "%"] {
            assert_eq!(measure_writes(login), (true, 1), "{login:?}");
        }
        assert_eq!(queued_emails(&fixture).len(), 1);
    }

    #[test]
    fn repeated_requests_do_not_flood_a_mailbox() {
        let fixture = new_fixture("en");
        for login in ["anna", "anna@example.org", "Anna"].into_iter().cycle().take(30) {
            request_reset_for(&fixture, login);
        }
        assert_eq!(queued_emails(&fixture).len(), 1, "only the newest email is sent");
        let counted = fixture
            .memory_store
            .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 99, &Caller::system()));
        assert_eq!(counted.unwrap().len(), 10, "five emails by user name, and five by email address");
    }

    /// A request that writes nothing would get a faster response.
    #[test]
    fn anonymous_caller_cannot_learn_which_email_belongs_to_a_name() {
        let fixture = new_fixture("en");
        for _ in 0..9 {
            request_reset_for(&fixture, "anna@example.org");
        }
        for login in ["anna", "unknown"] {
            let revision = fixture.revision();
            request_reset_for(&fixture, login);
            assert!(fixture.revision() > revision, "{login}");
        }
    }

    #[test]
    fn realm_without_an_email_language_sends_nothing() {
        let fixture = new_fixture("");
        let revision = fixture.revision();
        request_reset_for(&fixture, "anna");
        assert_eq!((fixture.revision(), queued_emails(&fixture).len()), (revision, 0));
    }

    #[test]
    fn setting_takes_precedence_over_the_email_language() {
        for (language, mode, expected) in [("", "on", 1), ("en", "off", 0)] {
            let fixture = new_fixture(language);
            let settings = SettingsPatch { password_reset_by_email: Some(mode.into()), ..SettingsPatch::default() };
            let patch = RealmPatch { settings, ..RealmPatch::default() };
            fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
            request_reset_for(&fixture, "anna");
            assert_eq!(queued_emails(&fixture).len(), expected, "{mode}");
        }
    }

    /// Covers a user who has no password yet or has lost their first link.
    #[test]
    fn users_without_a_password_can_set_one_the_same_way() {
        let fixture = new_fixture("de");
        fixture.insert_user(UserId([7; 16]), "ben", "Ben", None);
        request_reset_for(&fixture, "ben");
        let hash = extract_link_token(&queued_emails(&fixture)[0]);
        fixture.run_operation(|tx| {
            password_reset_link::redeem(tx, &vo(), &hash, &cheap_password_hash(), &Caller::anonymous(None, "r2"))
        });
        assert!(fixture.read_as_system(|seen| seen.has_password(UserId([7; 16]))));
    }
}
