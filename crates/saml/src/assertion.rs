//! Reads an identity provider's assertion and checks its audience, recipient and validity period (SAML Profiles
//! §4.1.4.3).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::attribute;
use crate::fault::Fault;
use crate::instant::{self, LEEWAY};
use crate::name_id::{MAX_PART, NameId};
use crate::names::ASSERTION;
use crate::service_provider::ServiceProvider;
use crate::xml::Element;

const BEARER: &str = "urn:oasis:names:tc:SAML:2.0:cm:bearer";
/// The maximum age of an assertion in seconds, whatever its own conditions say. Its ID is remembered for this long.
const MAX_AGE: u64 = 3600;
const MAX_ATTRIBUTES: usize = 256;

/// A verified assertion. The caller must still check that it has not been used before and that this browser requested
/// it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Assertion {
    /// The assertion's ID.
    pub id: String,
    /// The identity provider's entity ID.
    pub issuer: String,
    /// The ID of the request that the assertion responds to.
    pub request: String,
    /// The time from which the assertion would be rejected.
    pub ends: u64,
    /// The subject's name ID.
    pub name_id: Option<NameId>,
    /// The user's session at the identity provider, or empty if it is not given.
    pub session_index: String,
    /// The time at which the user authenticated at the identity provider.
    pub authenticated: u64,
    /// The authentication method (`AuthnContextClassRef`), or empty if it is not given.
    pub context: String,
    /// The user's attributes, keyed by [`attribute::uri`].
    pub attributes: BTreeMap<String, Vec<String>>,
}

/// Checks a subject confirmation and returns its expiry.
fn confirm(confirmation: &Element, us: &ServiceProvider<'_>, request: &str, now: u64) -> Result<u64, Fault> {
    let data = confirmation.one(ASSERTION, "SubjectConfirmationData")?;
    Fault::unless_equal("Recipient", data.value("Recipient"), &us.consumer_url)?;
    Fault::unless_equal("InResponseTo", data.attribute("InResponseTo").ok_or(Fault::Unsolicited)?, request)?;
    instant::check_window(data, now)?;
    instant::needed(data, "NotOnOrAfter")
}

fn check_conditions(conditions: &Element, us: &ServiceProvider<'_>, now: u64) -> Result<(), Fault> {
    instant::check_window(conditions, now)?;
    conditions.all(ASSERTION, "AudienceRestriction").next().ok_or(Fault::NotOne("AudienceRestriction"))?;
    for condition in conditions.children() {
        if condition.is(ASSERTION, "AudienceRestriction") {
            let audiences: Vec<String> = condition.all(ASSERTION, "Audience").map(Element::text).collect();
            if !audiences.contains(&us.entity_id) {
                Fault::unless_equal("Audience", &format!("[{}]", audiences.join(", ")), &us.entity_id)?;
            }
        } else if !condition.is(ASSERTION, "OneTimeUse") && !condition.is(ASSERTION, "ProxyRestriction") {
            return Err(Fault::unsupported(&format!("the condition {}", condition.local_name())));
        }
    }
    Ok(())
}

/// Returns an attribute value, which is either text or, as for `eduPersonTargetedID`, a persistent `NameID`.
fn value(element: &Element) -> String {
    match element.all(ASSERTION, "NameID").next() {
        Some(name) if ["", NameId::PERSISTENT].contains(&name.value("Format")) => name.text(),
        Some(_) => String::new(),
        None => element.text(),
    }
}

fn attributes(assertion: &Element) -> Result<BTreeMap<String, Vec<String>>, Fault> {
    let mut all: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (count, one) in assertion.all(ASSERTION, "AttributeStatement").flat_map(Element::children).enumerate() {
        if count == MAX_ATTRIBUTES {
            return Err(Fault::TooLarge("256 attributes per user"));
        }
        if !one.is(ASSERTION, "Attribute") {
            return Err(Fault::unsupported(one.local_name()));
        }
        // Some identity providers send the same attribute under two names.
        let values = all.entry(attribute::uri(one.value("Name")).to_owned()).or_default();
        values.extend(one.all(ASSERTION, "AttributeValue").map(value).filter(|value| !value.is_empty()));
    }
    for values in all.values_mut() {
        let mut seen = std::collections::BTreeSet::new();
        values.retain(|value| seen.insert(value.clone()));
    }
    Ok(all)
}

impl Assertion {
    /// Reads and validates an assertion element that is covered by a signature of `issuer`.
    pub(crate) fn of(
        element: &Element,
        us: &ServiceProvider<'_>,
        (issuer, request): (&str, &str),
        now: u64,
    ) -> Result<Self, Fault> {
        Fault::unless_equal("Version", element.value("Version"), "2.0")?;
        Fault::unless_equal("Issuer", &element.one(ASSERTION, "Issuer")?.text(), issuer)?;
        let issued = instant::needed(element, "IssueInstant")?;
        instant::check(issued, issued + MAX_AGE, now)?;
        check_conditions(element.one(ASSERTION, "Conditions")?, us, now)?;
        let subject = element.one(ASSERTION, "Subject")?;
        let bearers = subject.all(ASSERTION, "SubjectConfirmation").filter(|one| one.value("Method") == BEARER);
        let bearers: Vec<_> = bearers.collect();
        // With several confirmations, the assertion could stay valid longer than the record of its use.
        let [bearer] = bearers.as_slice() else { return Err(Fault::NotOne("bearer SubjectConfirmation")) };
        let ends = confirm(bearer, us, request, now)?.min(issued + MAX_AGE) + LEEWAY;
        let statement = element.all(ASSERTION, "AuthnStatement").next().ok_or(Fault::NotOne("AuthnStatement"))?;
        let class = statement.one(ASSERTION, "AuthnContext")?.optional(ASSERTION, "AuthnContextClassRef")?;
        if statement.value("SessionIndex").len() > MAX_PART {
            return Err(Fault::TooLarge("1024 bytes in a SessionIndex"));
        }
        Ok(Self {
            id: element.attribute("ID").filter(|id| !id.is_empty()).ok_or(Fault::NotOne("ID"))?.to_owned(),
            issuer: issuer.to_owned(),
            request: request.to_owned(),
            ends,
            name_id: NameId::within(subject, us.keys)?,
            session_index: statement.value("SessionIndex").to_owned(),
            authenticated: instant::needed(statement, "AuthnInstant")?,
            context: class.map(Element::text).unwrap_or_default(),
            attributes: attributes(element)?,
        })
    }

    /// Returns whether the user authenticated at or after `time`, allowing for clock skew.
    #[must_use]
    pub const fn is_proved_after(&self, time: u64) -> bool {
        self.authenticated + LEEWAY >= time
    }
}
