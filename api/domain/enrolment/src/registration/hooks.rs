//! Describes an applicant to the realm's registration hooks.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value, json};
use woad_identity::authentication::hook::{self, HookAnswers, HookQuery};
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::realms::realm::Realms;

/// Finds the registration hooks that have not admitted this applicant yet.
pub(super) fn find_pending(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    row: &RegistrationRequest,
    answers: &HookAnswers,
) -> Result<Option<Box<HookQuery>>, AbortError> {
    hook::find_for_registration(read, realm, &row.email, answers, || {
        let values = row.values.iter().map(|value| (value.field.clone(), value.value.as_str().into()));
        let fields: Map<String, Value> = values.chain([("notes".to_owned(), row.notes.as_str().into())]).collect();
        json!({
            "method": if row.invitation.is_empty() { "form" } else { "invitation" },
            "user": {
                "username": row.user_name,
                "name": format!("{} {}", row.given_name, row.family_name),
                "given_name": row.given_name,
                "family_name": row.family_name,
                "email": row.email,
            },
            "email_verified": row.email_verified,
            "fields": fields,
            "certificate": row.certificate.as_ref().map(|names| json!({ "subject": names.subject, "issuer": names.issuer })),
            "provider": row.account_elsewhere.as_ref().map(|names| json!({ "issuer": names.issuer, "subject": names.subject })),
        })
    })
}
