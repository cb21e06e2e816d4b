//! The emails that report audit events.

use raft_store_core::{AbortError, StoredRecord, Tx};
use serde_json::{Value, json};
use woad_identity::access::{self, Permission};
use woad_identity::authentication::session::{SessionId, SessionsOfUser};
use woad_identity::events::outbox::OutboxError;
use woad_identity::realms::realm::Realms;
use woad_identity::text::user_agent;
use woad_identity::users::user::Users;
use woad_identity::{Caller, ClientId, RecordKey as _, unchecked};

use super::event::{FactorChange, NoticeEvent};
use crate::dates::format_time;
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, absolute_url};
use crate::message_id::derive_randomness;

/// The maximum number of emails about one client.
const MAX_CLIENT_RECIPIENTS: usize = 10;

/// An email without its recipient.
struct NoticeContent {
    kind: EmailKind,
    values: Value,
    /// Only the newest queued email with the same topic is sent.
    topic: String,
}

/// Queues the emails about an event.
pub(super) fn send(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    event: &NoticeEvent,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, AbortError> {
    let (notice, recipients) = match event {
        NoticeEvent::ClientStatusChanged { id, active } => build_client_notice(tx, realm, id, *active)?,
        NoticeEvent::CertificateChanged { .. } if !realm.row.certificate_emails => return Ok(Ok(())),
        NoticeEvent::UserStatusChanged { id, .. }
        | NoticeEvent::PasswordChanged(id)
        | NoticeEvent::FactorsChanged(id, _)
        | NoticeEvent::NewBrowser { id, .. }
        | NoticeEvent::Viewed { id, .. }
        | NoticeEvent::CertificateChanged { id, .. }
        | NoticeEvent::ServiceAccount(id) => {
            let Some(account) = unchecked::user::get(tx, &realm.key, *id)? else { return Ok(Ok(())) };
            (
                build_user_notice(tx, realm, &account, event)?,
                EmailRecipient::from_user(&account.row).into_iter().collect(),
            )
        }
    };
    for (number, recipient) in recipients.into_iter().enumerate() {
        let topic = format!("{}/{number}", notice.topic);
        let NoticeContent { kind, values, .. } = &notice;
        let email_request = EmailRequest {
            kind: *kind,
            recipient: &recipient,
            values: values.clone(),
            topic: &topic,
            valid_until: None,
        };
        if email::send(tx, realm, &email_request, derive_randomness(random, number))? == Err(OutboxError::Full) {
            return Ok(Err(OutboxError::Full));
        }
        // An undeliverable address does not block the other recipients' emails.
    }
    Ok(Ok(()))
}

fn build_user_notice(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    account: &StoredRecord<Users>,
    event: &NoticeEvent,
) -> Result<NoticeContent, AbortError> {
    let user = &account.row.user_name;
    let id = account.id();
    let link_to = |path| absolute_url(&realm.row, path);
    let help = Some(&realm.row.support_mail).filter(|email| !email.is_empty());
    let (kind, values, topic_prefix) = match event {
        NoticeEvent::UserStatusChanged { active: true, .. } => {
            (EmailKind::AccountResumed, json!({ "user": user, "link": link_to("/account") }), "status")
        }
        NoticeEvent::PasswordChanged(_) => {
            (EmailKind::PasswordChanged, json!({ "user": user, "link": link_to("/forgotten") }), "password")
        }
        NoticeEvent::FactorsChanged(_, change) => {
            let rest = [("user", json!(user)), ("link", json!(link_to("/account/security"))), ("help", json!(help))];
            let values = FactorChange::ALL
                .map(|candidate| (candidate.name(), json!(candidate == *change)))
                .into_iter()
                .chain(rest);
            (EmailKind::FactorsChanged, values.collect(), change.name())
        }
        NoticeEvent::NewBrowser { session, time_ms, ip, .. } => {
            let values = json!({
                "user": user,
                "time": format_time(*time_ms),
                "browser": find_browser(tx, account, *session)?,
                "ip": ip,
                "link": link_to("/account/security"),
            });
            (EmailKind::NewBrowser, values, "browser")
        }
        NoticeEvent::Viewed { time_ms, .. } => {
            (EmailKind::AccountViewed, json!({ "user": user, "time": format_time(*time_ms), "help": help }), "viewed")
        }
        NoticeEvent::CertificateChanged { is_linked, .. } => {
            let values = json!({ "user": user, "linked": is_linked, "link": link_to("/account/certificates") });
            (EmailKind::CertificateChanged, values, if *is_linked { "linked" } else { "unlinked" })
        }
        NoticeEvent::ServiceAccount(_) => {
            let is_service_account = account.row.service_account;
            (EmailKind::AccountTypeChanged, json!({ "user": user, "service": is_service_account }), "kind")
        }
        NoticeEvent::UserStatusChanged { .. } | NoticeEvent::ClientStatusChanged { .. } => {
            (EmailKind::AccountSuspended, json!({ "user": user, "help": help }), "status")
        }
    };
    Ok(NoticeContent { kind, values, topic: format!("{topic_prefix}/{id}") })
}

/// Returns the name of a session's browser, unless it is not recognised or the session has already been terminated.
fn find_browser(
    tx: &Tx<'_>,
    account: &StoredRecord<Users>,
    id: Option<SessionId>,
) -> Result<Option<String>, AbortError> {
    let sessions = tx.all::<SessionsOfUser>(&account.key)?;
    let session = sessions.iter().find(|session| Some(SessionId::from_hash(&session.key.1)) == id);
    Ok(session.and_then(|session| user_agent::recognise(&session.row.user_agent)))
}

/// Builds the notice about a client and lists its owners and contacts, without duplicate addresses.
fn build_client_notice(
    tx: &Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    active: bool,
) -> Result<(NoticeContent, Vec<EmailRecipient>), AbortError> {
    let caller = Caller::system();
    let read_access = access::authorize_read(tx, &realm.key, &caller, Permission::ReadRealm)?;
    let mut name = id.to_string();
    let mut recipients = Vec::new();
    if let Some(client) = read_access.client(id)? {
        for owner in read_access.owners(id)? {
            recipients.extend(read_access.user(owner)?.and_then(|account| EmailRecipient::from_user(&account.row)));
        }
        if !client.row.client_name.is_empty() {
            name = client.row.client_name;
        }
        for email in client.row.contacts {
            if !recipients.iter().any(|recipient| recipient.email.eq_ignore_ascii_case(&email)) {
                recipients.push(EmailRecipient { email, ..EmailRecipient::default() });
            }
        }
    }
    recipients.truncate(MAX_CLIENT_RECIPIENTS);
    let values = json!({ "client": name, "id": id.as_str(), "active": active });
    Ok((NoticeContent { kind: EmailKind::ClientStatusChanged, values, topic: format!("client/{id}") }, recipients))
}
