//! Reads an identity provider's assertion and checks its audience, recipient and validity period (SAML Profiles
//! §4.1.4.3).

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::attribute;
use crate::error::SamlError;
use crate::instant::{self, CLOCK_SKEW_SECS};
use crate::local_sp::LocalSp;
use crate::name_id::{MAX_PART_BYTES, NameId};
use crate::namespaces::ASSERTION;
use crate::xml::Element;

const BEARER: &str = "urn:oasis:names:tc:SAML:2.0:cm:bearer";
/// The maximum age of an assertion in seconds, whatever its own conditions say. Its ID is remembered for this long.
const MAX_ASSERTION_AGE_SECS: u64 = 3600;
/// The clock skew tolerated when a new sign-in was requested, in seconds. It is smaller than for validity periods,
/// because any sign-in of this age passes for a new one.
const AUTHN_INSTANT_SKEW_SECS: u64 = 60;
const MAX_ATTRIBUTES: usize = 256;

/// A verified assertion. The caller must still check that it has not been used before and that this browser requested
/// it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerifiedAssertion {
    /// The assertion's ID.
    pub id: String,
    /// The identity provider's entity ID.
    pub issuer: String,
    /// The ID of the request that the assertion responds to.
    #[serde(rename = "request")]
    pub in_response_to: String,
    /// The time from which the assertion would be rejected, in seconds since the Unix epoch.
    #[serde(rename = "ends")]
    pub expires_at: u64,
    /// The subject's name ID.
    pub name_id: Option<NameId>,
    /// The user's session at the identity provider, or empty if it is not given.
    pub session_index: String,
    /// The time by which a session that is based on this assertion must expire (`SessionNotOnOrAfter`, plus the
    /// tolerated clock skew), in seconds since the Unix epoch.
    #[serde(default)]
    pub session_expires_at: Option<u64>,
    /// The time at which the user authenticated at the identity provider, in seconds since the Unix epoch.
    #[serde(rename = "authenticated")]
    pub authn_instant: u64,
    /// The authentication method (`AuthnContextClassRef`), or empty if it is not given.
    #[serde(rename = "context")]
    pub authn_context_class: String,
    /// The user's attributes, keyed by [`attribute::canonical_uri`].
    pub attributes: BTreeMap<String, Vec<String>>,
}

/// Checks a subject confirmation and returns its expiry.
fn check_subject_confirmation(
    confirmation: &Element,
    sp: &LocalSp<'_>,
    in_response_to: &str,
    now_secs: u64,
) -> Result<u64, SamlError> {
    let data = confirmation.required_child(ASSERTION, "SubjectConfirmationData")?;
    SamlError::ensure_equal("Recipient", data.attribute_or_empty("Recipient"), &sp.acs_url)?;
    SamlError::ensure_equal(
        "InResponseTo",
        data.attribute("InResponseTo").ok_or(SamlError::Unsolicited)?,
        in_response_to,
    )?;
    instant::check_window(data, now_secs)?;
    instant::parse_required(data, "NotOnOrAfter")
}

fn check_conditions(conditions: &Element, sp: &LocalSp<'_>, now_secs: u64) -> Result<(), SamlError> {
    instant::check_window(conditions, now_secs)?;
    conditions
        .children_named(ASSERTION, "AudienceRestriction")
        .next()
        .ok_or(SamlError::Missing("AudienceRestriction"))?;
    for condition in conditions.children() {
        if condition.is(ASSERTION, "AudienceRestriction") {
            let audiences: Vec<String> = condition.children_named(ASSERTION, "Audience").map(Element::text).collect();
            if !audiences.contains(&sp.entity_id) {
                SamlError::ensure_equal("Audience", &format!("[{}]", audiences.join(", ")), &sp.entity_id)?;
            }
        } else if !condition.is(ASSERTION, "OneTimeUse") && !condition.is(ASSERTION, "ProxyRestriction") {
            return Err(SamlError::unsupported(&format!("the condition {}", condition.local_name())));
        }
    }
    Ok(())
}

/// Returns an attribute value, which is either text or, as for `eduPersonTargetedID`, a persistent `NameID`.
fn attribute_value(element: &Element) -> String {
    match element.children_named(ASSERTION, "NameID").next() {
        Some(name) if ["", NameId::PERSISTENT].contains(&name.attribute_or_empty("Format")) => name.text(),
        Some(_) => String::new(),
        None => element.text(),
    }
}

fn read_attributes(assertion: &Element) -> Result<BTreeMap<String, Vec<String>>, SamlError> {
    let mut by_uri: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (count, child) in
        assertion.children_named(ASSERTION, "AttributeStatement").flat_map(Element::children).enumerate()
    {
        if count == MAX_ATTRIBUTES {
            return Err(SamlError::TooLarge("256 attributes per user"));
        }
        if !child.is(ASSERTION, "Attribute") {
            return Err(SamlError::unsupported(child.local_name()));
        }
        // Some identity providers send the same attribute under two names.
        let values = by_uri.entry(attribute::canonical_uri(child.attribute_or_empty("Name")).to_owned()).or_default();
        values.extend(
            child.children_named(ASSERTION, "AttributeValue").map(attribute_value).filter(|value| !value.is_empty()),
        );
    }
    for values in by_uri.values_mut() {
        let mut seen = std::collections::BTreeSet::new();
        values.retain(|value| seen.insert(value.clone()));
    }
    Ok(by_uri)
}

impl VerifiedAssertion {
    /// Reads and validates an assertion element that names `issuer` as its issuer and is covered by its signature.
    pub(crate) fn from_element(
        element: &Element,
        sp: &LocalSp<'_>,
        issuer: &str,
        in_response_to: &str,
        now_secs: u64,
    ) -> Result<Self, SamlError> {
        SamlError::ensure_equal("Version", element.attribute_or_empty("Version"), "2.0")?;
        let issued = instant::parse_required(element, "IssueInstant")?;
        instant::check_validity(issued, issued + MAX_ASSERTION_AGE_SECS, now_secs)?;
        check_conditions(element.required_child(ASSERTION, "Conditions")?, sp, now_secs)?;
        let subject = element.required_child(ASSERTION, "Subject")?;
        let bearers = subject
            .children_named(ASSERTION, "SubjectConfirmation")
            .filter(|child| child.attribute_or_empty("Method") == BEARER);
        let bearers: Vec<_> = bearers.collect();
        // With several confirmations, the assertion could stay valid longer than the record of its use.
        let [bearer] = bearers.as_slice() else { return Err(SamlError::NotExactlyOne("bearer SubjectConfirmation")) };
        let expires_at = check_subject_confirmation(bearer, sp, in_response_to, now_secs)?
            .min(issued + MAX_ASSERTION_AGE_SECS)
            + CLOCK_SKEW_SECS;
        let statement =
            element.children_named(ASSERTION, "AuthnStatement").next().ok_or(SamlError::Missing("AuthnStatement"))?;
        let class =
            statement.required_child(ASSERTION, "AuthnContext")?.optional_child(ASSERTION, "AuthnContextClassRef")?;
        if statement.attribute_or_empty("SessionIndex").len() > MAX_PART_BYTES {
            return Err(SamlError::TooLarge("1024 bytes in a SessionIndex"));
        }
        let session_expires_at =
            instant::parse_optional(statement, "SessionNotOnOrAfter")?.map(|time| time + CLOCK_SKEW_SECS);
        if session_expires_at.is_some_and(|time| time <= now_secs) {
            return Err(SamlError::SessionExpired);
        }
        Ok(Self {
            id: element.attribute("ID").filter(|id| !id.is_empty()).ok_or(SamlError::Missing("ID"))?.to_owned(),
            issuer: issuer.to_owned(),
            in_response_to: in_response_to.to_owned(),
            expires_at,
            name_id: NameId::find_in(subject, issuer, sp.keys)?,
            session_index: statement.attribute_or_empty("SessionIndex").to_owned(),
            session_expires_at,
            authn_instant: instant::parse_required(statement, "AuthnInstant")?,
            authn_context_class: class.map_or_default(Element::text),
            attributes: read_attributes(element)?,
        })
    }

    /// Returns whether the user authenticated at or after `time` (in seconds since the Unix epoch), allowing for clock
    /// skew.
    #[must_use]
    pub const fn is_authenticated_since(&self, time: u64) -> bool {
        self.authn_instant + AUTHN_INSTANT_SKEW_SECS >= time
    }
}
