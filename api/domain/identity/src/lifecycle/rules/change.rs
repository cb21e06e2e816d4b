//! What may be changed of rules of use, and whose signatures a change leaves.

use raft_store_core::Timestamp;

use super::Rules;
use super::record::UsageRule;
use super::terms::{GRACE_MS, Terms};
use crate::text;
use crate::user::is_web_address;

/// Bytes of the rules' text: it is read with every page that shows it.
const MAX_TEXT: usize = 48 * 1024;
/// Characters of the description, as in INDIGO IAM.
const MAX_DESCRIPTION: usize = 128;
/// Reminders before one end: more would be read as none.
const MAX_REMINDERS: usize = 10;
/// A hundred years: whoever means for ever should say so.
const DAYS_AT_MOST: u32 = 36_525;
/// When people are reminded unless the rules say something else, as in INDIGO IAM.
const USUAL_REMINDERS: [u32; 3] = [30, 15, 1];

/// What becomes of signatures when rules change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Renewal {
    /// With another address or text everybody signs again, within [`GRACE_MS`]. Otherwise signatures stay.
    #[default]
    Usual,
    /// They stay: a slip was mended.
    Stay,
    /// Everybody signs again by this cluster time, in ms.
    By(u64),
    /// Nobody goes on without a new signature.
    AtOnce,
}

/// What changes; what is `None` stays. An empty text unsets.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields of `UsageRule` and `Terms`, which document them")]
pub struct RulesPatch {
    pub url: Option<String>,
    pub text: Option<String>,
    pub description: Option<String>,
    pub validity_days: Option<u32>,
    pub reminder_days: Option<Vec<u32>>,
    pub renewal: Renewal,
}

/// What is wrong with rules of use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RulesFault {
    /// Neither address nor text.
    #[error("rules of use need an address (url) or a text")]
    Nothing,
    /// Not an address.
    #[error("url must be the address of a page: https://… or http://…")]
    Url,
    /// Too long, or with characters that don't show.
    #[error("text must have at most 48 KiB, without control characters")]
    Text,
    /// Too long, or more than a line.
    #[error("description must be a line of at most 128 characters")]
    Description,
    /// More than a hundred years.
    #[error("validity_days must be at most 36525; with 0, a signature counts as long as the rules stay the same")]
    Validity,
    /// Reminders of an end that never comes.
    #[error("reminder_days are for signatures that end: set validity_days, too")]
    NothingEnds,
    /// A reminder that could not come.
    #[error("reminder_days must be different numbers between 1 and validity_days - 1, at most 10 of them")]
    Reminders,
    /// The date is over.
    #[error("the date by which everybody signs has passed")]
    Past,
}

impl RulesPatch {
    /// The rules after the change.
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
            // A shorter validity stops nobody from one moment to the next.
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

/// Text as it was meant, whatever program saved it.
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
