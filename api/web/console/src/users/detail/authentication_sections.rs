//! The sections of a user's page for credentials, sessions and the clients that have access to the account.

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_enrolment::email::is_email_enabled;
use woad_identity::access::Permission;
use woad_identity::authentication::factor::{MAX_FAILURES, UserFactors};
use woad_identity::authentication::password::find_forbidding_source;
use woad_identity::users::identity_source::password_source;
use woad_identity::users::user::{Certificate, DistinguishedName, LinkedIdentity, SshKey, Users, stored_proxy};
use woad_identity::{ClientId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use super::action::UserAction;
use super::section::{SectionButton, SectionRow, UserSection};
use super::{is_allowed, trusted_devices};

/// Returns `label`, or the fallback if the label is empty.
fn label_or(label: &str, fallback: &str) -> String {
    if label.is_empty() { fallback.to_owned() } else { label.to_owned() }
}

/// Returns the names of a user's second factors.
pub(super) fn describe_factors(lang: Lang, factors: &UserFactors) -> Vec<String> {
    let app = factors
        .app
        .iter()
        .map(|app| lang.text(if app.failures < MAX_FAILURES { "user-method-app" } else { "user-method-app-locked" }));
    let passkeys = (!factors.passkeys.is_empty()).then(|| lang.with("user-passkeys", "count", factors.passkeys.len()));
    app.chain(passkeys).collect()
}

/// Builds the buttons that email or show a link for setting a password, if the user may have one.
pub(super) fn password_link_buttons(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Vec<SectionButton>, AbortError> {
    let id = user.id();
    if !is_allowed(request, view, Permission::UpdateUser(id))? || find_forbidding_source(view, user)?.is_some() {
        return Ok(Vec::new());
    }
    let can_email = is_email_enabled(&request.page.call.realm.row) && user.row.primary_email().is_some();
    let button = |action: UserAction, key: &str| SectionButton::user_action(request.lang().text(key), id, action, &[]);
    let email_button = can_email.then(|| button(UserAction::EmailLink, "user-email-link"));
    Ok(email_button.into_iter().chain([button(UserAction::ShowLink, "user-show-link")]).collect())
}

/// Builds the row for the user's second factors. Returns `None` if there are none.
fn factors_row(request: &AuthenticatedRequest, view: &View<'_>, id: UserId) -> Result<Option<SectionRow>, AbortError> {
    let lang = request.lang();
    let factors = request.authorize_read(view, Permission::ReadUser(id))?.factors(id)?;
    if factors.is_empty() {
        return Ok(None);
    }
    let reset = is_allowed(request, view, Permission::ResetFactors(id))?
        .then(|| SectionButton::user_action(lang.text("user-reset-factors") + "…", id, UserAction::ResetFactors, &[]));
    let mut details = describe_factors(lang, &factors);
    details.push(lang.with("factor-recovery-left", "count", factors.recovery_codes.len()));
    Ok(Some(SectionRow {
        label: lang.text("user-check-mfa"),
        icon: Some("passkey"),
        details,
        buttons: reset.into_iter().collect(),
        ..SectionRow::default()
    }))
}

/// Builds the section with the user's password, second factors, certificates, SSH keys and linked external identities.
pub(super) fn credentials_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let row = &user.row;
    let now = view.now();
    let reader = request.authorize_read(view, Permission::ReadUser(id))?;
    let can_link = is_allowed(request, view, Permission::ManageLinks(id))?;
    let password_key = if password_source(view, user)?.is_some() {
        "user-password-directory"
    } else if reader.has_password(id)? {
        "user-password-set"
    } else if find_forbidding_source(view, user)?.is_some() {
        "user-password-forbidden"
    } else {
        "user-password-none"
    };
    let mut rows = vec![SectionRow {
        label: lang.text("user-method-password"),
        icon: Some("lock"),
        details: vec![lang.text(password_key)],
        buttons: password_link_buttons(request, view, user)?,
        ..SectionRow::default()
    }];
    let remove = |label: &str, action: UserAction, fields: &[(&str, &str)]| {
        can_link.then(|| SectionButton::user_action(lang.with("user-unlink", "what", label), id, action, fields))
    };
    let certificate_row = |certificate: &Certificate, has_proxy: bool| {
        // Use the format that grid software uses.
        let format_dn =
            |name: &str| DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.to_openssl_form());
        let subject = format_dn(&certificate.subject);
        let issuer = format!("{} {}", lang.text("certificate-issuer"), format_dn(&certificate.issuer));
        let label = label_or(&certificate.label, subject.rsplit("/CN=").next().unwrap_or_default());
        let expired = certificate
            .not_after()
            .filter(|not_after| *not_after <= now.seconds())
            .map(|_| lang.text("user-certificate-ended"));
        let proxy = has_proxy.then(|| {
            format!(
                "{} {}",
                lang.text("proxy-stored-until"),
                woad_ui::time_format::format_date_time(lang, certificate.proxy_expires_ms).text
            )
        });
        SectionRow {
            details: [lang.text("account-identity-certificate"), subject, issuer]
                .into_iter()
                .chain(expired)
                .chain(proxy)
                .collect(),
            icon: Some("cert"),
            remove: remove(
                &label,
                UserAction::RemoveCertificate,
                &[("subject", &certificate.subject), ("issuer", &certificate.issuer)],
            ),
            label,
            ..SectionRow::default()
        }
    };
    let ssh_key_row = |ssh_key: &SshKey| {
        let algorithm = ssh_key.value.split(' ').next().unwrap_or_default();
        let label = label_or(&ssh_key.label, algorithm);
        let fingerprint = format!("SHA256:{}", ssh_key.fingerprint);
        SectionRow {
            icon: Some("key"),
            remove: remove(&label, UserAction::RemoveKey, &[("fingerprint", &ssh_key.fingerprint)]),
            details: vec![lang.text("account-identity-ssh-key"), fingerprint],
            label,
            ..SectionRow::default()
        }
    };
    let identity_row = |identity: &LinkedIdentity| {
        let kind = identity.kind.to_string();
        let label = identity.subject.clone();
        let fields = [("kind", kind.as_str()), ("issuer", &identity.issuer), ("subject", &identity.subject)];
        SectionRow {
            details: vec![lang.text("account-identity-linked"), identity.issuer.clone()],
            icon: Some("institute"),
            remove: remove(&label, UserAction::UnlinkAccount, &fields),
            label,
            ..SectionRow::default()
        }
    };
    rows.extend(factors_row(request, view, id)?);
    rows.extend(trusted_devices::list_rows(request, view, id)?);
    for certificate in &row.certificates {
        rows.push(certificate_row(certificate, stored_proxy::is_usable(view, user, certificate)?));
    }
    rows.extend(row.ssh_keys.iter().map(ssh_key_row));
    rows.extend(row.linked.iter().map(identity_row));
    Ok(UserSection::new(lang, "signing-in", "user-signing-in", rows))
}

/// Builds the row for the user's sessions. Returns `None` if there is no session or sign-in to show, or the caller may
/// not see them.
pub(super) fn sessions_row(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<Option<SectionRow>, AbortError> {
    let lang = request.lang();
    let id = user.id();
    if !request.has_permission(view, Permission::ReadOwned(id))? {
        return Ok(None);
    }
    let reader = request.authorize_read(view, Permission::ReadOwned(id))?;
    let count = reader.sessions(id)?.len();
    let last = reader.last_login(id)?;
    if count == 0 && last.is_none() {
        return Ok(None);
    }
    let last =
        last.map(|timestamp| lang.with("user-last-login", "day", time_format::format_date(lang, timestamp.0).text));
    let end = (count > 0 && is_allowed(request, view, Permission::ManageSessions(id))?).then(|| {
        SectionButton::user_action(lang.text("account-session-end-all") + "…", id, UserAction::SignOutEverywhere, &[])
    });
    Ok(Some(SectionRow {
        label: lang.with("user-sessions", "count", count),
        icon: Some("pulse"),
        details: last.into_iter().collect(),
        buttons: end.into_iter().collect(),
        ..SectionRow::default()
    }))
}

/// Builds the section with the clients that have access to the account and those that the user owns.
pub(super) fn clients_section(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    user: &StoredRecord<Users>,
) -> Result<UserSection, AbortError> {
    let lang = request.lang();
    let id = user.id();
    let mut rows = Vec::new();
    if request.has_permission(view, Permission::ReadOwned(id))? {
        let reader = request.authorize_read(view, Permission::ReadOwned(id))?;
        let can_act = is_allowed(request, view, Permission::ManageSessions(id))?;
        let can_read_clients = request.has_permission(view, Permission::ReadClients)?;
        let client_href = |client: &ClientId| can_read_clients.then(|| crate::clients::href(client, ""));
        for access in reader.client_access(id)?.clients {
            let client_name = client_summary::display_name(&access.client).to_owned();
            let client = access.client.client_id();
            let label = lang.with("user-revoke-access", "application", client_name.as_str());
            let revoke =
                || SectionButton::user_action(label, id, UserAction::RevokeConsent, &[("client", client.as_str())]);
            let since = time_format::format_date(lang, access.granted_ms).text;
            rows.push(SectionRow {
                href: client_href(client),
                details: vec![lang.with("user-access-since", "day", since)],
                remove: can_act.then(revoke),
                label: client_name,
                ..SectionRow::default()
            });
        }
        for client in reader.owned_clients(id)? {
            let Some(client) = reader.client(&client)? else { continue };
            rows.push(SectionRow {
                label: client_summary::display_name(&client).to_owned(),
                href: client_href(client.client_id()),
                details: vec![lang.text("user-application-own")],
                ..SectionRow::default()
            });
        }
    }
    Ok(UserSection::new(lang, "applications", "user-applications", rows))
}
