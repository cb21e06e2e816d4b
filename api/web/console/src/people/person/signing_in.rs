//! The sections of a user's page for credentials, sessions and the clients that have access to the account.

use raft_store_core::{Abort, Read, Stored, View};
use woad_enrolment::forgotten_password;
use woad_identity::access::Right;
use woad_identity::user::{Certificate, DistinguishedName, LinkedIdentity, SshKey, Users};
use woad_identity::{ClientId, UserId};
use woad_ui::client_words;
use woad_ui::moment;
use woad_ui::visitor::Visitor;

use super::may;
use super::section::{Button, Line, Section};
use super::step::Step;

/// Returns `label`, or the fallback if the label is empty.
fn called(label: &str, otherwise: &str) -> String {
    if label.is_empty() { otherwise.to_owned() } else { label.to_owned() }
}

/// Builds the row for the user's second factors. Returns `None` if there are none.
fn factors(visitor: &Visitor, view: &View<'_>, id: UserId) -> Result<Option<Line>, Abort> {
    let (lang, all) = (visitor.lang(), visitor.see(view, Right::ReadPerson(id))?.factors(id)?);
    if all.is_empty() {
        return Ok(None);
    }
    let app = all.app.iter().map(|_| lang.text("factor-app"));
    let passkeys = (!all.passkeys.is_empty()).then(|| lang.with("person-passkeys", "count", all.passkeys.len()));
    let reset = may(visitor, view, Right::ResetFactors(id))?
        .then(|| Button::step(lang.text("person-reset-factors"), id, Step::ResetFactors, &[]));
    Ok(Some(Line {
        what: lang.text("factor-heading"),
        details: app.chain(passkeys).collect(),
        buttons: reset.into_iter().collect(),
        ..Line::default()
    }))
}

/// Builds the section with the user's password, second factors, certificates, SSH keys and linked external identities.
pub(super) fn identities(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Section, Abort> {
    let (lang, id, row, now) = (visitor.lang(), person.key.1, &person.row, view.now());
    let seen = visitor.see(view, Right::ReadPerson(id))?;
    let (changes, links) = (may(visitor, view, Right::ChangePerson(id))?, may(visitor, view, Right::ChangeLinks(id))?);
    let has_password = seen.has_password(id)?;
    let is_forbidden = woad_identity::password::forbidden_by(view, person)?.is_some();
    let changes = changes && !is_forbidden;
    let no_password = if is_forbidden { "person-password-forbidden" } else { "person-password-none" };
    let is_mailed = forgotten_password::is_offered(&visitor.visit.call.realm.row) && row.primary_email().is_some();
    let link = |step: Step, key: &str| Button::step(lang.text(key), id, step, &[]);
    let mailed = (changes && is_mailed).then(|| link(Step::MailLink, "person-mail-link"));
    let shown = changes.then(|| link(Step::ShowLink, "person-show-link"));
    let mut lines = vec![Line {
        what: lang.text("account-password"),
        details: if has_password { Vec::new() } else { vec![lang.text(no_password)] },
        buttons: mailed.into_iter().chain(shown).collect(),
        ..Line::default()
    }];
    let remove = |what: &str, step: Step, fields: &[(&str, &str)]| {
        links.then(|| Button::step(lang.with("person-unlink", "what", what), id, step, fields)).into_iter().collect()
    };
    let certificate = |one: &Certificate| {
        // Use the format that grid software uses.
        let readable =
            |name: &str| DistinguishedName::parse(name).map_or_else(|_| name.to_owned(), |name| name.readable());
        let subject = readable(&one.subject);
        let what = called(&one.label, subject.rsplit("/CN=").next().unwrap_or_default());
        let ended = one.ends().filter(|at| *at <= now.seconds()).map(|_| lang.text("person-certificate-ended"));
        Line {
            details: [lang.text("account-identity-certificate"), subject].into_iter().chain(ended).collect(),
            buttons: remove(&what, Step::RemoveCertificate, &[("subject", &one.subject), ("issuer", &one.issuer)]),
            what,
            ..Line::default()
        }
    };
    let key = |one: &SshKey| {
        let algorithm = one.value.split(' ').next().unwrap_or_default();
        let (what, print) = (called(&one.label, algorithm), format!("SHA256:{}", one.fingerprint));
        Line {
            buttons: remove(&what, Step::RemoveKey, &[("fingerprint", &one.fingerprint)]),
            details: vec![lang.text("account-identity-ssh-key"), print],
            what,
            ..Line::default()
        }
    };
    let login = |one: &LinkedIdentity| {
        let (kind, what) = (one.kind.to_string(), one.subject.clone());
        let fields = [("kind", kind.as_str()), ("issuer", &one.issuer), ("subject", &one.subject)];
        Line {
            details: vec![lang.text("account-identity-linked"), one.issuer.clone()],
            buttons: remove(&what, Step::RemoveLogin, &fields),
            what,
            ..Line::default()
        }
    };
    lines.extend(factors(visitor, view, id)?);
    lines.extend(row.certificates.iter().map(certificate));
    lines.extend(row.ssh_keys.iter().map(key));
    lines.extend(row.linked.iter().map(login));
    Ok(Section::new(lang, "signing-in", "person-signing-in", lines))
}

/// Builds the row for the user's sessions. Returns `None` if there is no session or sign-in to show, or the caller may
/// not see them.
pub(super) fn sessions(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Option<Line>, Abort> {
    let (lang, id) = (visitor.lang(), person.key.1);
    if !visitor.has(view, Right::ReadOwned(id))? {
        return Ok(None);
    }
    let seen = visitor.see(view, Right::ReadOwned(id))?;
    let (count, last) = (seen.sessions(id)?.len(), seen.last_login(id)?);
    if count == 0 && last.is_none() {
        return Ok(None);
    }
    let last = last.map(|at| lang.with("person-last-login", "day", moment::day(lang, at.0).words));
    let end = (count > 0 && may(visitor, view, Right::ActFor(id))?)
        .then(|| Button::step(lang.text("account-session-end-all"), id, Step::EndAccess, &[]));
    Ok(Some(Line {
        what: lang.with("person-sessions", "count", count),
        details: last.into_iter().collect(),
        buttons: end.into_iter().collect(),
        ..Line::default()
    }))
}

/// Builds the section with the clients that have access to the account and those that the user owns.
pub(super) fn applications(visitor: &Visitor, view: &View<'_>, person: &Stored<Users>) -> Result<Section, Abort> {
    let (lang, id, mut lines) = (visitor.lang(), person.key.1, Vec::new());
    if visitor.has(view, Right::ReadOwned(id))? {
        let (seen, acts) = (visitor.see(view, Right::ReadOwned(id))?, may(visitor, view, Right::ActFor(id))?);
        let reads = visitor.has(view, Right::ReadClients)?;
        let href = |client: &ClientId| reads.then(|| crate::applications::href(client, ""));
        for access in seen.accesses(id)?.clients {
            let what = client_words::name(&access.client).to_owned();
            let client = &access.client.key.1;
            let words = lang.with("person-withdraw-access", "application", what.as_str());
            let withdraw = || Button::step(words, id, Step::Withdraw, &[("client", client.as_str())]);
            let since = moment::day(lang, access.since_ms).words;
            lines.push(Line {
                href: href(client),
                details: vec![lang.with("person-access-since", "day", since)],
                buttons: acts.then(withdraw).into_iter().collect(),
                what,
            });
        }
        for client in seen.clients_of(id)? {
            let Some(client) = seen.client(&client)? else { continue };
            lines.push(Line {
                what: client_words::name(&client).to_owned(),
                href: href(&client.key.1),
                details: vec![lang.text("person-application-own")],
                buttons: Vec::new(),
            });
        }
    }
    Ok(Section::new(lang, "applications", "person-applications", lines))
}
