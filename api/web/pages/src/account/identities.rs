//! A user's additional identities: linked accounts at other providers, certificates and SSH keys.

use raft_store_core::Timestamp;
use woad_identity::user::{Certificate, DistinguishedName, LinkedIdentity, SshKey, User};

use crate::moment::{self, Moment};
use crate::text::Lang;

/// How long before a certificate expires its owner is warned, in seconds.
const WARNING: u64 = 30 * 24 * 3600;

/// One identity, as the account page shows it.
pub(super) struct IdentityLine {
    /// The localised type, such as "Certificate".
    pub(super) kind: String,
    /// A short distinguishing name: the label that the user or an administrator gave it, or else its own name.
    pub(super) name: String,
    /// Whether it is the primary one among several of its type.
    pub(super) primary: bool,
    /// The details, as pairs of label and value.
    pub(super) facts: Vec<(String, String)>,
    pub(super) since: Moment,
    pub(super) ends: Option<Moment>,
    /// A warning that it expires soon or has expired.
    pub(super) warning: Option<String>,
    /// The path to which the removal form posts.
    pub(super) remove: &'static str,
    /// The form fields that identify it for removal.
    pub(super) fields: Vec<(&'static str, String)>,
}

/// Lists all of the user's identities, grouped by type.
pub(super) fn lines(lang: Lang, user: &User, now: Timestamp) -> Vec<IdentityLine> {
    let linked = user.linked.iter().map(|one| linked(lang, one));
    let several = user.certificates.len() > 1;
    let certificates = user.certificates.iter().map(|one| certificate(lang, one, several, now));
    let several = user.ssh_keys.len() > 1;
    let keys = user.ssh_keys.iter().map(|one| ssh_key(lang, one, several));
    linked.chain(certificates).chain(keys).collect()
}

/// Returns the label, or the fallback if the label is empty.
fn called(label: &str, otherwise: &str) -> String {
    if label.is_empty() { otherwise.to_owned() } else { label.to_owned() }
}

fn linked(lang: Lang, one: &LinkedIdentity) -> IdentityLine {
    IdentityLine {
        kind: lang.text("account-identity-linked"),
        name: one.subject.clone(),
        primary: false,
        facts: vec![(lang.text("certificate-issuer"), one.issuer.clone())],
        since: moment::day(lang, one.created_ms),
        ends: None,
        warning: None,
        remove: "/account/logins/remove",
        fields: vec![("issuer", one.issuer.clone()), ("subject", one.subject.clone())],
    }
}

fn certificate(lang: Lang, one: &Certificate, several: bool, now: Timestamp) -> IdentityLine {
    let ends = one.ends();
    let warning = ends.and_then(|at| match at.checked_sub(now.seconds()) {
        None => Some(lang.text("account-certificate-ended")),
        Some(left) if left <= WARNING => {
            Some(lang.with("account-certificate-ends-soon", "span", moment::span(lang, left)))
        }
        Some(_) => None,
    });
    // Use the slash-separated form that grid tools print.
    let readable = |name: &str| DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.readable());
    let subject = readable(&one.subject);
    IdentityLine {
        kind: lang.text("account-identity-certificate"),
        name: called(&one.label, subject.rsplit("/CN=").next().unwrap_or_default()),
        primary: several && one.primary,
        facts: vec![
            (lang.text("certificate-subject"), subject),
            (lang.text("certificate-issuer"), readable(&one.issuer)),
        ],
        since: moment::day(lang, one.created_ms),
        ends: ends.map(|at| moment::day(lang, at.saturating_mul(1000))),
        warning,
        remove: "/account/certificates/remove",
        fields: vec![("subject", one.subject.clone()), ("issuer", one.issuer.clone())],
    }
}

/// Builds the row for an SSH key, with its fingerprint as `ssh-keygen -l` prints it.
fn ssh_key(lang: Lang, one: &SshKey, several: bool) -> IdentityLine {
    let algorithm = one.value.split(' ').next().unwrap_or_default();
    IdentityLine {
        kind: lang.text("account-identity-ssh-key"),
        name: called(&one.label, algorithm),
        primary: several && one.primary,
        facts: vec![(lang.text("account-identity-fingerprint"), format!("{algorithm} SHA256:{}", one.fingerprint))],
        since: moment::day(lang, one.created_ms),
        ends: None,
        warning: None,
        remove: "/account/ssh-keys/remove",
        fields: vec![("fingerprint", one.fingerprint.clone())],
    }
}
