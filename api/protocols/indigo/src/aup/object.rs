//! The AUP in the representation that INDIGO IAM's clients use.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::discovery::endpoint;
use woad_identity::realm::Realm;
use woad_identity::rules::{Rules, RulesPatch};
use woad_identity::user::is_web_address;

use crate::objects::text_of;

/// The acceptable use policy (AUP).
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Aup {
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
fn own_page(realm: &Realm) -> String {
    endpoint(&realm.issuer, "/rules")
}

impl Aup {
    pub(super) fn new(realm: &Realm, rules: Rules) -> Self {
        let Rules { row, terms } = rules;
        let days: Vec<String> = row.reminder_days.iter().map(u32::to_string).collect();
        Self {
            // An AUP that has only text is shown on our own page.
            url: if row.url.is_empty() { own_page(realm) } else { row.url },
            text: Some(row.text).filter(|text| !text.is_empty()),
            description: Some(row.description).filter(|text| !text.is_empty()),
            signature_validity_in_days: terms.validity_days,
            creation_time: text_of(row.created_ms),
            last_update_time: text_of(terms.since_ms),
            reminders: days.join(","),
        }
    }
}

/// A new AUP, or the changes to an existing one. Other members, such as those that appear only in responses, are
/// ignored.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct NewAup {
    url: Option<String>,
    text: Option<String>,
    description: Option<String>,
    signature_validity_in_days: Option<i64>,
    aup_reminders_in_days: Option<String>,
}

fn invalid(why: &str) -> IamError {
    IamError::bad(format!("Invalid AUP: {why}"))
}

impl NewAup {
    /// Checks that the fields required for a new AUP are present.
    pub(super) fn whole(&self) -> Result<(), IamError> {
        if self.url.as_ref().is_none_or(|url| url.trim().is_empty()) {
            return Err(invalid("the AUP URL cannot be blank"));
        }
        match (self.signature_validity_in_days, &self.aup_reminders_in_days) {
            (None, _) => Err(invalid("signatureValidityInDays is required")),
            (Some(1..), None) => {
                Err(invalid("aupRemindersInDays must be set when signatureValidityInDays is greater than 0"))
            }
            _ => Ok(()),
        }
    }

    /// Validates the request as INDIGO IAM does, and converts it to a patch.
    pub(super) fn patch(&self, realm: &Realm) -> Result<RulesPatch, IamError> {
        let url = match &self.url {
            // A form sends back the URL that it was shown. The AUP then still has no external URL.
            Some(url) if url.trim() == own_page(realm) => Some(String::new()),
            Some(url) if !is_web_address(url.trim()) => return Err(invalid("the AUP URL is not valid")),
            Some(url) if url.contains('?') => return Err(invalid("query string not allowed in the AUP URL")),
            url => url.clone(),
        };
        if self.description.as_ref().is_some_and(|text| text.chars().count() > 128) {
            return Err(invalid("the description string must be at most 128 characters long"));
        }
        let days = self.signature_validity_in_days;
        let validity_days = match days.map(u32::try_from).transpose() {
            Ok(days) => days,
            Err(_) if days.is_some_and(|days| days < 0) => {
                return Err(invalid("signatureValidityInDays must be >= 0"));
            }
            Err(_) => return Err(invalid("signatureValidityInDays is too large")),
        };
        let reminder_days = self.aup_reminders_in_days.as_deref().map(|text| reminders(text, days)).transpose()?;
        Ok(RulesPatch {
            url,
            text: self.text.clone(),
            description: self.description.clone(),
            validity_days,
            reminder_days,
            ..RulesPatch::default()
        })
    }
}

/// Parses a list of days such as `30,15,1`. `validity` is the signature validity in the same request.
fn reminders(text: &str, validity: Option<i64>) -> Result<Vec<u32>, IamError> {
    if text.trim().is_empty() && validity.is_none_or(|days| days == 0) {
        return Ok(Vec::new());
    }
    if validity == Some(0) {
        return Err(invalid("aupRemindersInDays cannot be set if signatureValidityInDays is 0"));
    }
    let days: Result<Vec<i64>, _> = text.split(',').map(|part| part.trim().parse()).collect();
    let days = days.map_err(|_| invalid("non-integer value found for aupRemindersInDays"))?;
    if days.iter().any(|day| *day <= 0) {
        return Err(invalid("zero or negative values for reminders are not allowed"));
    }
    if validity.is_some_and(|validity| days.iter().any(|day| *day >= validity)) {
        return Err(invalid("aupRemindersInDays must be smaller than signatureValidityInDays"));
    }
    let mut once = days.clone();
    once.sort_unstable();
    once.dedup();
    if once.len() != days.len() {
        return Err(invalid("duplicate values for reminders are not allowed"));
    }
    let days: Result<_, _> = days.into_iter().map(u32::try_from).collect();
    days.map_err(|_| invalid("aupRemindersInDays must be smaller than signatureValidityInDays"))
}
