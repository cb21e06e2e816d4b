//! Changes to an AUP, and their effect on existing signatures.

use raft_store_core::Timestamp;

use super::AcceptableUsePolicy;
use super::record::AupDocument;
use super::terms::{AupTerms, DEFAULT_GRACE_MS};
use crate::text;
use crate::users::user::is_web_url;

/// Maximum size of the AUP's text, which is read for every page that shows it.
pub const MAX_TEXT_BYTES: usize = 48 * 1024;
/// Maximum length of the description, as in INDIGO IAM.
const MAX_DESCRIPTION_CHARS: usize = 128;
/// Maximum number of reminders before a signature expires. Users would ignore more.
const MAX_REMINDERS: usize = 10;
/// A hundred years. Signatures that should never expire use zero instead.
const MAX_VALIDITY_DAYS: u32 = 36_525;
/// The default reminders, in days before expiry, as in INDIGO IAM.
const DEFAULT_REMINDER_DAYS: [u32; 3] = [30, 15, 1];

/// The effect of an AUP change on existing signatures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SignatureRenewal {
    /// If the URL or text changes, all users must sign again within [`DEFAULT_GRACE_MS`]. Otherwise signatures remain
    /// valid.
    #[default]
    IfChanged,
    /// Signatures remain valid, for example when a typo is fixed.
    Keep,
    /// All users must sign again by this time, in milliseconds of cluster time.
    Deadline(u64),
    /// No user can continue without a new signature.
    Immediately,
}

/// A change to an AUP. Fields that are `None` are unchanged; an empty string unsets a field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are documented on `AcceptableUsePolicy` and `AupTerms`")]
pub struct AupPatch {
    pub url: Option<String>,
    pub text: Option<String>,
    pub description: Option<String>,
    pub validity_days: Option<u32>,
    pub reminder_days: Option<Vec<u32>>,
    pub renewal: SignatureRenewal,
}

/// An error from validating an AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidAupError {
    /// Neither a URL nor a text is set.
    #[error("an acceptable use policy needs a url or a text")]
    MissingContent,
    /// The URL is invalid.
    #[error("url must be the URL of a page: https://… or http://…")]
    BadUrl,
    /// The text is too long, or contains invisible characters.
    #[error("text must be at most 48 KiB, without control characters")]
    BadText,
    /// The description is too long, or has more than one line.
    #[error("description must be a line of at most 128 characters")]
    BadDescription,
    /// The validity exceeds a hundred years.
    #[error("validity_days must be at most 36525; with 0, a signature is valid until the policy changes")]
    ValidityTooLong,
    /// Reminders are set, but signatures never expire.
    #[error("reminder_days apply only to signatures that expire: set validity_days too")]
    RemindersWithoutExpiry,
    /// The reminders are duplicated, too many, or outside the validity period.
    #[error("reminder_days must be different numbers between 1 and validity_days - 1, at most 10 of them")]
    BadReminders,
    /// The signing deadline is in the past.
    #[error("the deadline for signing is in the past")]
    DeadlinePassed,
}

impl AupPatch {
    /// Returns the AUP with this change applied.
    pub(super) fn apply(
        &self,
        before: Option<&AcceptableUsePolicy>,
        now: Timestamp,
    ) -> Result<AcceptableUsePolicy, InvalidAupError> {
        let old = before.map_or_default(|before| before.document.clone());
        let old_days = before.map_or(0, |before| before.terms.validity_days);
        let days = self.validity_days.unwrap_or(old_days);
        let row = AupDocument {
            url: self.url.as_ref().map_or(old.url, |url| text::trim(url).to_owned()),
            text: self.text.as_ref().map_or(old.text, |text| normalise_text(text)),
            description: self.description.as_ref().map_or(old.description, |text| text::trim(text).to_owned()),
            reminder_days: match &self.reminder_days {
                Some(provided) => provided.clone(),
                None if before.is_some() && days == old_days => old.reminder_days,
                None => DEFAULT_REMINDER_DAYS.into_iter().filter(|reminder| *reminder < days).collect(),
            },
            created_ms: before.map_or(now.0, |before| before.document.created_ms),
        };
        let row = validate(row, days)?;
        let has_new_content =
            before.is_none_or(|before| (&before.document.url, &before.document.text) != (&row.url, &row.text));
        let sign_by_ms = match self.renewal {
            SignatureRenewal::Immediately => Some(now.0),
            SignatureRenewal::Deadline(deadline_ms) if deadline_ms <= now.0 => {
                return Err(InvalidAupError::DeadlinePassed);
            }
            SignatureRenewal::Deadline(deadline_ms) => Some(deadline_ms),
            SignatureRenewal::Keep if before.is_some() => None,
            SignatureRenewal::IfChanged if !has_new_content => None,
            SignatureRenewal::Keep | SignatureRenewal::IfChanged => Some(now.plus_ms(DEFAULT_GRACE_MS).0),
        };
        let void_before_ms = before.map_or(0, |before| before.terms.validity_cutoff_ms(now));
        let terms = match (sign_by_ms, before) {
            (None, Some(before)) if days == old_days => before.terms,
            // A shorter validity must not block any user without warning.
            (None, Some(AcceptableUsePolicy { terms, .. })) => {
                let until_ms = terms.grace_until_ms.max(now.plus_ms(DEFAULT_GRACE_MS).0);
                AupTerms {
                    effective_at_ms: terms.effective_at_ms,
                    grace_until_ms: until_ms,
                    invalid_before_ms: void_before_ms,
                    validity_days: days,
                }
            }
            (until, _) => AupTerms {
                effective_at_ms: now.0,
                grace_until_ms: until.unwrap_or(now.0),
                invalid_before_ms: void_before_ms,
                validity_days: days,
            },
        };
        Ok(AcceptableUsePolicy { document: row, terms })
    }
}

/// Normalises line endings, tabs, trailing whitespace and a byte order mark, so that the text does not depend on the
/// editor that saved it.
fn normalise_text(text: &str) -> String {
    let lines: Vec<String> = text.lines().map(|line| line.trim_end().replace('\t', "    ")).collect();
    lines.join("\n").trim_matches(|c| matches!(c, '\n' | '\u{feff}')).to_owned()
}

fn validate(mut row: AupDocument, days: u32) -> Result<AupDocument, InvalidAupError> {
    if row.url.is_empty() && row.text.is_empty() {
        return Err(InvalidAupError::MissingContent);
    }
    if !row.url.is_empty() && !is_web_url(&row.url) {
        return Err(InvalidAupError::BadUrl);
    }
    if row.text.len() > MAX_TEXT_BYTES || row.text.lines().any(|line| text::validate(line, 0, MAX_TEXT_BYTES).is_err())
    {
        return Err(InvalidAupError::BadText);
    }
    if text::validate(&row.description, 0, MAX_DESCRIPTION_CHARS).is_err() {
        return Err(InvalidAupError::BadDescription);
    }
    if days > MAX_VALIDITY_DAYS {
        return Err(InvalidAupError::ValidityTooLong);
    }
    if days == 0 && !row.reminder_days.is_empty() {
        return Err(InvalidAupError::RemindersWithoutExpiry);
    }
    let provided = row.reminder_days.len();
    row.reminder_days.sort_unstable_by(|left, right| right.cmp(left));
    row.reminder_days.dedup();
    let are_in_range = row.reminder_days.iter().all(|reminder| (1..days).contains(reminder));
    if provided > MAX_REMINDERS || row.reminder_days.len() != provided || !are_in_range {
        return Err(InvalidAupError::BadReminders);
    }
    Ok(row)
}
