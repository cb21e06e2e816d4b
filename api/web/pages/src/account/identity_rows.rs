//! A user's additional identities: linked accounts at other providers, certificates and SSH keys.

use raft_store_core::{AbortError, DAY_SECS, Read, StoredRecord, Timestamp};
use woad_identity::text::to_single_line;
use woad_identity::users::user::{Certificate, DistinguishedName, LinkedIdentity, SshKey, User, Users, stored_proxy};

use crate::i18n::Lang;
use crate::time_format::{self, FormattedTime};

/// How long before a certificate expires its owner is warned, in seconds.
const EXPIRY_WARNING_SECONDS: u64 = 30 * DAY_SECS;
/// A longer distinguished name is truncated, to bound the size of the page.
const MAX_NAME_CHARS: usize = 300;

/// One identity, as the account page shows it.
pub(super) struct IdentityRow {
    /// The localised type, such as "Certificate".
    pub(super) kind: String,
    /// A short distinguishing name: the label that the user or an administrator gave it, or else its own name.
    pub(super) name: String,
    /// Whether it is the primary one among several of its type.
    pub(super) primary: bool,
    /// The details, as pairs of label and value.
    pub(super) details: Vec<(String, String)>,
    pub(super) since: FormattedTime,
    pub(super) expires_on: Option<FormattedTime>,
    /// A warning that it expires soon or has expired.
    pub(super) warning: Option<String>,
    /// The path to which the removal form posts.
    pub(super) remove_url: &'static str,
    /// The form fields that identify it for removal.
    pub(super) fields: Vec<(&'static str, String)>,
}

pub(super) fn list_linked_accounts(lang: Lang, user: &User) -> Vec<IdentityRow> {
    user.linked.iter().map(|identity| linked_identity_row(lang, identity)).collect()
}

pub(super) fn list_certificates(
    lang: Lang,
    read: &dyn Read,
    user: &StoredRecord<Users>,
) -> Result<Vec<IdentityRow>, AbortError> {
    let has_several = user.row.certificates.len() > 1;
    let to_row = |identity: &Certificate| {
        let mut row = certificate_row(lang, identity, has_several, read.now());
        if stored_proxy::is_usable(read, user, identity)? {
            row.details.push((
                lang.text("proxy-stored-until"),
                time_format::format_date_time(lang, identity.proxy_expires_ms).text,
            ));
            // A certificate from an online CA is stored itself. It is short-lived, and the user cannot renew it elsewhere.
            row.warning.take_if(|_| identity.not_after() == Some(identity.proxy_expires_ms / 1000));
        }
        Ok(row)
    };
    user.row.certificates.iter().map(to_row).collect()
}

pub(super) fn list_ssh_keys(lang: Lang, user: &User) -> Vec<IdentityRow> {
    let has_several = user.ssh_keys.len() > 1;
    user.ssh_keys.iter().map(|identity| ssh_key_row(lang, identity, has_several)).collect()
}

/// Returns the label, or the fallback if the label is empty.
fn label_or(label: &str, fallback: &str) -> String {
    if label.is_empty() { fallback.to_owned() } else { label.to_owned() }
}

fn linked_identity_row(lang: Lang, identity: &LinkedIdentity) -> IdentityRow {
    IdentityRow {
        kind: lang.text("account-identity-linked"),
        name: identity.subject.clone(),
        primary: false,
        details: vec![(lang.text("certificate-issuer"), identity.issuer.clone())],
        since: time_format::format_date(lang, identity.created_ms),
        expires_on: None,
        warning: None,
        remove_url: "/account/logins/remove",
        fields: vec![("issuer", identity.issuer.clone()), ("subject", identity.subject.clone())],
    }
}

fn certificate_row(lang: Lang, identity: &Certificate, has_several: bool, now: Timestamp) -> IdentityRow {
    let expires_at = identity.not_after();
    let warning = expires_at.and_then(|expires_at| match expires_at.checked_sub(now.seconds()) {
        None => Some(lang.text("account-certificate-ended")),
        Some(remaining) if remaining <= EXPIRY_WARNING_SECONDS => {
            Some(lang.with("account-certificate-ends-soon", "duration", time_format::format_duration(lang, remaining)))
        }
        Some(_) => None,
    });
    // Use the slash-separated form that grid tools print.
    let format_dn = |name: &str| {
        let text = DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.to_openssl_form());
        if text.len() > MAX_NAME_CHARS { to_single_line(&text, MAX_NAME_CHARS) } else { text }
    };
    let subject = format_dn(&identity.subject);
    IdentityRow {
        kind: lang.text("account-identity-certificate"),
        name: label_or(&identity.label, subject.rsplit("/CN=").next().unwrap_or_default()),
        primary: has_several && identity.primary,
        details: vec![
            (lang.text("certificate-subject"), subject),
            (lang.text("certificate-issuer"), format_dn(&identity.issuer)),
        ],
        since: time_format::format_date(lang, identity.created_ms),
        expires_on: expires_at.map(|expires_at| time_format::format_date(lang, expires_at.saturating_mul(1000))),
        warning,
        remove_url: "/account/certificates/remove",
        fields: vec![("subject", identity.subject.clone()), ("issuer", identity.issuer.clone())],
    }
}

/// Builds the row for an SSH key, with its fingerprint as `ssh-keygen -l` prints it.
fn ssh_key_row(lang: Lang, identity: &SshKey, has_several: bool) -> IdentityRow {
    let algorithm = identity.value.split(' ').next().unwrap_or_default();
    IdentityRow {
        kind: lang.text("account-identity-ssh-key"),
        name: label_or(&identity.label, algorithm),
        primary: has_several && identity.primary,
        details: vec![(
            lang.text("account-identity-fingerprint"),
            format!("{algorithm} SHA256:{}", identity.fingerprint),
        )],
        since: time_format::format_date(lang, identity.created_ms),
        expires_on: None,
        warning: None,
        remove_url: "/account/ssh-keys/remove",
        fields: vec![("fingerprint", identity.fingerprint.clone())],
    }
}
