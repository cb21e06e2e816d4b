//! The AUP in the representation that INDIGO IAM's clients use.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::lifecycle::aup::{AcceptableUsePolicy, AupPatch};
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::discovery::endpoint_url;
use woad_identity::users::user::is_web_url;

use crate::objects::format_timestamp;

/// The acceptable use policy (AUP).
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Aup")]
pub(super) struct AupView {
    /// The URL of the AUP.
    url: String,
    text: Option<String>,
    description: Option<String>,
    /// How many days a signature is valid. With 0, it is valid until all users are asked to sign again.
    signature_validity_in_days: u32,
    creation_time: String,
    /// Signatures made before this time are no longer valid.
    last_update_time: String,
    /// A comma-separated list of days.
    #[serde(rename = "aupRemindersInDays")]
    reminders: String,
}

/// Returns the URL of our own page that shows the AUP.
fn builtin_page_url(realm: &Realm) -> String {
    endpoint_url(&realm.issuer, "/rules")
}

impl AupView {
    pub(super) fn new(realm: &Realm, aup: AcceptableUsePolicy) -> Self {
        let AcceptableUsePolicy { document: row, terms } = aup;
        let days: Vec<String> = row.reminder_days.iter().map(u32::to_string).collect();
        Self {
            // An AUP that has only text is shown on our own page.
            url: if row.url.is_empty() { builtin_page_url(realm) } else { row.url },
            text: Some(row.text).filter(|text| !text.is_empty()),
            description: Some(row.description).filter(|text| !text.is_empty()),
            signature_validity_in_days: terms.validity_days,
            creation_time: format_timestamp(row.created_ms),
            last_update_time: format_timestamp(terms.effective_at_ms),
            reminders: days.join(","),
        }
    }
}

/// A new AUP, or the changes to an existing one. Other members, such as those that appear only in responses, are
/// ignored.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "NewAup")]
pub(super) struct SetAupRequest {
    url: Option<String>,
    text: Option<String>,
    description: Option<String>,
    signature_validity_in_days: Option<i64>,
    aup_reminders_in_days: Option<String>,
}

fn invalid_aup(reason: &str) -> IamError {
    IamError::bad_request(format!("Invalid AUP: {reason}"))
}

impl SetAupRequest {
    /// Checks that the fields required for a new AUP are present.
    pub(super) fn validate_required(&self) -> Result<(), IamError> {
        if self.url.as_ref().is_none_or(|url| url.trim().is_empty()) {
            return Err(invalid_aup("the AUP URL cannot be blank"));
        }
        match (self.signature_validity_in_days, &self.aup_reminders_in_days) {
            (None, _) => Err(invalid_aup("signatureValidityInDays is required")),
            (Some(1..), None) => {
                Err(invalid_aup("aupRemindersInDays must be set when signatureValidityInDays is greater than 0"))
            }
            _ => Ok(()),
        }
    }

    /// Validates the request as INDIGO IAM does, and converts it to a patch.
    pub(super) fn to_patch(&self, realm: &Realm) -> Result<AupPatch, IamError> {
        let url = match &self.url {
            // A form sends back the URL that it was shown. The AUP then still has no external URL.
            Some(url) if url.trim() == builtin_page_url(realm) => Some(String::new()),
            Some(url) if !is_web_url(url.trim()) => return Err(invalid_aup("the AUP URL is not valid")),
            Some(url) if url.contains('?') => return Err(invalid_aup("query string not allowed in the AUP URL")),
            url => url.clone(),
        };
        if self.description.as_ref().is_some_and(|text| text.chars().count() > 128) {
            return Err(invalid_aup("the description string must be at most 128 characters long"));
        }
        let days = self.signature_validity_in_days;
        let validity_days = match days.map(u32::try_from).transpose() {
            Ok(days) => days,
            Err(_) if days.is_some_and(|days| days < 0) => {
                return Err(invalid_aup("signatureValidityInDays must be >= 0"));
            }
            Err(_) => return Err(invalid_aup("signatureValidityInDays is too large")),
        };
        let reminder_days =
            self.aup_reminders_in_days.as_deref().map(|text| parse_reminders(text, days)).transpose()?;
        Ok(AupPatch {
            url,
            text: self.text.clone(),
            description: self.description.clone(),
            validity_days,
            reminder_days,
            ..AupPatch::default()
        })
    }
}

/// Parses a list of days such as `30,15,1`. `validity` is the signature validity in the same request.
fn parse_reminders(text: &str, validity: Option<i64>) -> Result<Vec<u32>, IamError> {
    if text.trim().is_empty() && validity.is_none_or(|days| days == 0) {
        return Ok(Vec::new());
    }
    if validity == Some(0) {
        return Err(invalid_aup("aupRemindersInDays cannot be set if signatureValidityInDays is 0"));
    }
    let days: Result<Vec<i64>, _> = text.split(',').map(|part| part.trim().parse()).collect();
    let days = days.map_err(|_| invalid_aup("non-integer value found for aupRemindersInDays"))?;
    if days.iter().any(|day| *day <= 0) {
        return Err(invalid_aup("zero or negative values for reminders are not allowed"));
    }
    if validity.is_some_and(|validity| days.iter().any(|day| *day >= validity)) {
        return Err(invalid_aup("aupRemindersInDays must be smaller than signatureValidityInDays"));
    }
    let mut unique = days.clone();
    unique.sort_unstable();
    unique.dedup();
    if unique.len() != days.len() {
        return Err(invalid_aup("duplicate values for reminders are not allowed"));
    }
    let days: Result<_, _> = days.into_iter().map(u32::try_from).collect();
    days.map_err(|_| invalid_aup("aupRemindersInDays must be smaller than signatureValidityInDays"))
}
