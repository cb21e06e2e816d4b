//! Identifies the subject of an assertion. An IdP may send several persistent identifiers, and different ones later.
//! Any of them matches the account, and the others are then linked to it. An identifier is valid only in combination
//! with the IdP that sent it.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Abort, Read, Tx};
use serde_json::{Map, Value, json};
use woad_identity::session::InstituteSession;
use woad_identity::user::{LinkedIdentity, limits};
use woad_identity::{Caller, UserId, domain, text};
use woad_saml::{Assertion, Institute, NameId, attribute};
use woad_settings::idm;

use super::feeds::hash;
use crate::claims::Claims;
use crate::mapping::{NotAdmitted, Said};
use crate::provider::Vouched;
use crate::source::Source;

/// The format under which a `NameID` without a format is stored.
const UNSPECIFIED: &str = "urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified";

/// Returns the attribute name and value for an entry of `id_from`, in the form in which INDIGO IAM stores them.
fn identifier<'a>(assertion: &'a Assertion, word: &'a str) -> Option<(&'a str, &'a str)> {
    let name = assertion.name_id.as_ref().filter(|name| name.format != NameId::TRANSIENT);
    let name = name.map(|name| (if name.format.is_empty() { UNSPECIFIED } else { &name.format }, name.value.as_str()));
    match word.to_ascii_lowercase().as_str() {
        "nameid" => name,
        "persistentnameid" => name.filter(|(format, _)| *format == NameId::PERSISTENT),
        _ => Some((attribute::uri(word), assertion.attributes.get(attribute::uri(word))?.first()?)),
    }
}

/// Converts an assertion's attributes to claims, each under its URI and its friendly name. Values in a scope for which
/// the IdP is not authoritative are dropped.
fn claims(source: &Source, institute: &Institute, assertion: &Assertion) -> Map<String, Value> {
    let checks_scopes = source.is_on(idm::FEDERATION) || !institute.scopes.is_empty();
    let mut claims = Map::new();
    for (uri, values) in &assertion.attributes {
        let known = attribute::known(uri);
        let is_free = !checks_scopes || known.is_none_or(|known| !known.is_scoped);
        let values: Value = values.iter().filter(|value| is_free || institute.speaks_for(value)).cloned().collect();
        claims.extend(known.map(|known| (known.name.to_owned(), values.clone())));
        claims.insert(uri.clone(), values);
    }
    // Only the settings decide whether email addresses are considered verified.
    claims.remove("email_verified");
    let name = identifier(assertion, "nameID").map(|(_, value)| value);
    let own = [
        ("idpEntityId", json!(assertion.issuer)),
        ("authnContextClassRef", json!(assertion.context)),
        ("nameID", json!(name)),
    ];
    claims.extend(own.map(|(name, value)| (name.to_owned(), value)));
    claims
}

/// Returns the authenticated identity and the user attributes in an IdP's assertion.
///
/// # Errors
/// When the assertion contains none of the identifiers listed in `id_from`.
pub fn vouched(source: &Source, institute: &Institute, assertion: &Assertion) -> Result<(Vouched, Said), NotAdmitted> {
    let subject = |(name, value): (&str, &str)| format!("{name}:{value}");
    let sent = source.words(idm::ID_FROM).filter_map(|word| identifier(assertion, word));
    let sent: Vec<_> = sent.filter(|one| text::check(&subject(*one), 1, limits::IDENTITY).is_ok()).collect();
    let linked = |one: &(&str, &str)| LinkedIdentity {
        kind: LinkedIdentity::SAML,
        issuer: assertion.issuer.clone(),
        subject: subject(*one),
        ..LinkedIdentity::default()
    };
    let first =
        sent.first().ok_or_else(|| NotAdmitted::NoId(source.words(idm::ID_FROM).collect::<Vec<_>>().join(" or ")))?;
    let id = if source.is_on(idm::FEDERATION) || first.1.chars().count() > limits::TEXT {
        BASE64_URL_SAFE_NO_PAD.encode(hash(&format!("{}\n{}", assertion.issuer, subject(*first))))
    } else {
        first.1.to_owned()
    };
    let session = assertion.name_id.clone().map(|name| InstituteSession {
        manager: source.id.to_string(),
        institute: assertion.issuer.clone(),
        name: name.value,
        format: name.format,
        name_qualifier: name.name_qualifier,
        sp_name_qualifier: name.sp_name_qualifier,
        index: assertion.session_index.clone(),
    });
    let claims = claims(source, institute, assertion);
    let said = Said { id: Some(id), claims: Claims::of_json(&claims), ..Said::default() };
    let two_factors = source.words(idm::SECOND_FACTOR).any(|class| class == assertion.context);
    Ok((
        Vouched {
            account: linked(first),
            identifiers: sent.iter().map(linked).collect(),
            session,
            claims,
            two_factors,
        },
        said,
    ))
}

/// Selects the identifier to continue with: one that is linked to an account or that belonged to an erased user, or
/// else the first. `Err` holds the ambiguous accounts. The match is ambiguous if the identifiers lead to several
/// accounts, or if the account has a different value for a more persistent identifier than any that matches, as when a
/// principal name has been reassigned.
///
/// # Errors
/// Outer: when storage fails.
pub fn choose(
    read: &impl Read,
    source: &Source,
    vouched: &Vouched,
) -> Result<Result<LinkedIdentity, BTreeSet<UserId>>, Abort> {
    let (mut people, mut chosen) = (BTreeSet::new(), None);
    for (place, one) in vouched.identifiers.iter().enumerate() {
        if let Some(person) = domain::user::by_identity(read, &source.realm, one.identity())? {
            people.insert(person.key.1);
            chosen = chosen.or(Some((place, one, person)));
        }
    }
    let Some((place, one, person)) = chosen else {
        for one in &vouched.identifiers {
            if domain::user::was_of_erased(read, &source.realm, one)? {
                return Ok(Ok(one.clone()));
            }
        }
        return Ok(Ok(vouched.account.clone()));
    };
    let has_other = |sent: &LinkedIdentity| {
        let is_alike = |has: &LinkedIdentity| has.attribute_and_value().0 == sent.attribute_and_value().0;
        person.row.linked.iter().any(|has| (has.kind, &has.issuer) == (sent.kind, &sent.issuer) && is_alike(has))
    };
    let is_in_doubt = people.len() > 1 || vouched.identifiers.iter().take(place).any(has_other);
    Ok(if is_in_doubt { Err(people) } else { Ok(one.clone()) })
}

/// Records the ambiguous accounts in the audit log.
///
/// # Errors
/// When storage fails.
pub fn report(tx: &mut Tx<'_>, source: &Source, people: &BTreeSet<UserId>, caller: &Caller) -> Result<(), Abort> {
    let by = source.acting(caller);
    people.iter().try_for_each(|user| {
        let changes = json!({ "user": user.to_string() });
        domain::record(tx, &domain::proven(&source.realm, &by), "idm.ambiguous", source.id.as_str(), changes)
    })
}
