//! Changes to an AUP, and their effect on existing signatures.

use raft_store_core::Timestamp;

use super::Rules;
use super::record::UsageRule;
use super::terms::{GRACE_MS, Terms};
use crate::text;
use crate::user::is_web_address;

/// Maximum size of the AUP's text, which is read for every page that shows it.
const MAX_TEXT: usize = 48 * 1024;
/// Maximum length of the description, as in INDIGO IAM.
const MAX_DESCRIPTION: usize = 128;
/// Maximum number of reminders before a signature expires. Users would ignore more.
const MAX_REMINDERS: usize = 10;
/// A hundred years. Signatures that should never expire use zero instead.
const DAYS_AT_MOST: u32 = 36_525;
/// The default reminders, in days before expiry, as in INDIGO IAM.
const USUAL_REMINDERS: [u32; 3] = [30, 15, 1];

/// The effect of an AUP change on existing signatures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Renewal {
    /// If the URL or text changes, all users must sign again within [`GRACE_MS`]. Otherwise signatures remain valid.
    #[default]
    Usual,
    /// Signatures remain valid, for example when a typo is fixed.
    Stay,
    /// All users must sign again by this time, in milliseconds of cluster time.
    By(u64),
    /// No user can continue without a new signature.
    AtOnce,
}

/// A change to an AUP. Fields that are `None` are unchanged; an empty string unsets a field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are documented on `UsageRule` and `Terms`")]
pub struct RulesPatch {
    pub url: Option<String>,
    pub text: Option<String>,
    pub description: Option<String>,
    pub validity_days: Option<u32>,
    pub reminder_days: Option<Vec<u32>>,
    pub renewal: Renewal,
}

/// An error from validating an AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RulesFault {
    /// Neither a URL nor a text is set.
    #[error("an acceptable use policy needs a url or a text")]
    Nothing,
    /// The URL is invalid.
    #[error("url must be the URL of a page: https://… or http://…")]
    Url,
    /// The text is too long, or contains invisible characters.
    #[error("text must be at most 48 KiB, without control characters")]
    Text,
    /// The description is too long, or has more than one line.
    #[error("description must be a line of at most 128 characters")]
    Description,
    /// The validity exceeds a hundred years.
    #[error("validity_days must be at most 36525; with 0, a signature is valid until the policy changes")]
    Validity,
    /// Reminders are set, but signatures never expire.
    #[error("reminder_days apply only to signatures that expire: set validity_days too")]
    NothingEnds,
    /// The reminders are duplicated, too many, or outside the validity period.
    #[error("reminder_days must be different numbers between 1 and validity_days - 1, at most 10 of them")]
    Reminders,
    /// The signing deadline is in the past.
    #[error("the deadline for signing is in the past")]
    Past,
}

impl RulesPatch {
    /// Returns the AUP with this change applied.
    pub(super) fn apply(&self, before: Option<&Rules>, now: Timestamp) -> Result<Rules, RulesFault> {
        let old = before.map(|before| before.row.clone()).unwrap_or_default();
        let old_days = before.map_or(0, |before| before.terms.validity_days);
        let days = self.validity_days.unwrap_or(old_days);
        let row = UsageRule {
            url: self.url.as_ref().map_or(old.url, |url| text::trimmed(url).to_owned()),
            text: self.text.as_ref().map_or(old.text, |text| tidied(text)),
            description: self.description.as_ref().map_or(old.description, |text| text::trimmed(text).to_owned()),
            reminder_days: match &self.reminder_days {
                Some(given) => given.clone(),
                None if before.is_some() && days == old_days => old.reminder_days,
                None => USUAL_REMINDERS.into_iter().filter(|reminder| *reminder < days).collect(),
            },
            created_ms: before.map_or(now.0, |before| before.row.created_ms),
        };
        let row = checked(row, days)?;
        let reads_otherwise = before.is_none_or(|before| (&before.row.url, &before.row.text) != (&row.url, &row.text));
        let anew = match self.renewal {
            Renewal::AtOnce => Some(now.0),
            Renewal::By(at) if at <= now.0 => return Err(RulesFault::Past),
            Renewal::By(at) => Some(at),
            Renewal::Stay if before.is_some() => None,
            Renewal::Usual if !reads_otherwise => None,
            Renewal::Stay | Renewal::Usual => Some(now.plus_ms(GRACE_MS).0),
        };
        let void_before_ms = before.map_or(0, |before| before.terms.void_at(now));
        let terms = match (anew, before) {
            (None, Some(before)) if days == old_days => before.terms,
            // A shorter validity must not block any user without warning.
            (None, Some(Rules { terms, .. })) => {
                let until_ms = terms.until_ms.max(now.plus_ms(GRACE_MS).0);
                Terms { since_ms: terms.since_ms, until_ms, void_before_ms, validity_days: days }
            }
            (until, _) => {
                Terms { since_ms: now.0, until_ms: until.unwrap_or(now.0), void_before_ms, validity_days: days }
            }
        };
        Ok(Rules { row, terms })
    }
}

/// Normalises line endings, tabs, trailing whitespace and a byte order mark, so that the text does not depend on the
/// editor that saved it.
fn tidied(text: &str) -> String {
    let lines: Vec<String> = text.lines().map(|line| line.trim_end().replace('\t', "    ")).collect();
    lines.join("\n").trim_matches(|c| matches!(c, '\n' | '\u{feff}')).to_owned()
}

fn checked(mut row: UsageRule, days: u32) -> Result<UsageRule, RulesFault> {
    if row.url.is_empty() && row.text.is_empty() {
        return Err(RulesFault::Nothing);
    }
    if !row.url.is_empty() && !is_web_address(&row.url) {
        return Err(RulesFault::Url);
    }
    if row.text.len() > MAX_TEXT || row.text.lines().any(|line| text::check(line, 0, MAX_TEXT).is_err()) {
        return Err(RulesFault::Text);
    }
    if text::check(&row.description, 0, MAX_DESCRIPTION).is_err() {
        return Err(RulesFault::Description);
    }
    if days > DAYS_AT_MOST {
        return Err(RulesFault::Validity);
    }
    if days == 0 && !row.reminder_days.is_empty() {
        return Err(RulesFault::NothingEnds);
    }
    let given = row.reminder_days.len();
    row.reminder_days.sort_unstable_by(|one, other| other.cmp(one));
    row.reminder_days.dedup();
    let fit = row.reminder_days.iter().all(|reminder| (1..days).contains(reminder));
    if given > MAX_REMINDERS || row.reminder_days.len() != given || !fit {
        return Err(RulesFault::Reminders);
    }
    Ok(row)
}
