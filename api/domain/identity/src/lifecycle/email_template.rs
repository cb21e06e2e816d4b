//! The email templates that a realm has customised.

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId};

use crate::ids::RealmId;
use crate::tables;

/// A realm's custom template for one kind of email, in one language.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EmailTemplate {
    /// The template of the subject and body. `woad-enrolment` has checked that it renders.
    #[prost(string, tag = "1")]
    pub source: String,
    /// The time at which it was set, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
}

/// Templates by realm, kind of email and language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EmailTemplates;

impl Table for EmailTemplates {
    type Key = (RealmId, String, String);
    type Row = EmailTemplate;
    type Indexes = ();
    type Sets = (TemplatesOfRealm,);
    const ID: TableId = tables::EMAIL_TEMPLATES;
    const NAME: &'static str = "letter texts";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// All templates of a realm.
#[derive(Clone, Copy, Debug)]
pub struct TemplatesOfRealm;

impl RecordSet for TemplatesOfRealm {
    type Table = EmailTemplates;
    type Prefix = RealmId;
    const ID: SetId = tables::EMAIL_TEMPLATES_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, ..): &(RealmId, String, String), _: &EmailTemplate) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// Whether this is a language tag as templates are keyed by it: an ISO 639 code in lower case, without a region.
#[must_use]
pub fn is_language(tag: &str) -> bool {
    matches!(tag.len(), 2 | 3) && tag.bytes().all(|byte| byte.is_ascii_lowercase())
}

/// Returns a realm's custom template for a kind of email in this language.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    kind: &str,
    language: &str,
) -> Result<Option<StoredRecord<EmailTemplates>>, AbortError> {
    if read.level() < EmailTemplates::SINCE {
        return Ok(None);
    }
    read.get::<EmailTemplates>(&(realm.clone(), kind.to_owned(), language.to_owned()))
}

/// Lists all templates that a realm has customised.
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<EmailTemplates>>, AbortError> {
    if read.level() < EmailTemplates::SINCE { Ok(Vec::new()) } else { read.all::<TemplatesOfRealm>(realm) }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::golden::{compare, hex};
    use crate::lifecycle::email_rate_limit::EmailCount;

    #[test]
    fn bytes_of_the_records() {
        let text = EmailTemplate { source: "Subject: a\n\nb\n".into(), changed_ms: 1 };
        let count = EmailCount { count: 2, counted_ms: 3, expires_ms: 4, cursor_position: 5 };
        let text = hex(&text.encode_to_vec());
        let count = hex(&count.encode_to_vec());
        compare("letters.txt", &format!("text: {text}\nmail count: {count}\n"));
    }
}
