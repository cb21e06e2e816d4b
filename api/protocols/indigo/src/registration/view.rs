//! Registration requests in INDIGO IAM's representation.

use raft_store_core::{AbortError, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::RecordKey as _;
use woad_identity::lifecycle::registration::{RegistrationRequests, RequestStatus};

use crate::labels_and_attributes::LabelView;
use crate::objects::LabelObject;

/// A registration request. Unset fields are omitted.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct RegistrationView {
    uuid: String,
    /// The creation time, in ms since 1970.
    creation_time: u64,
    /// NEW, CONFIRMED, APPROVED or REJECTED.
    status: &'static str,
    /// The time of the last update, in ms since 1970.
    last_update_time: u64,
    username: String,
    givenname: String,
    familyname: String,
    email: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    birthdate: Option<String>,
    /// The ID that the account has, or will have.
    account_id: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    notes: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    affiliation: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    labels: Vec<LabelView>,
}

/// Returns INDIGO IAM's name for a status.
pub(super) const fn status_name(state: RequestStatus) -> &'static str {
    match state {
        RequestStatus::New => "NEW",
        RequestStatus::Confirmed => "CONFIRMED",
        RequestStatus::Approved => "APPROVED",
        RequestStatus::Rejected => "REJECTED",
    }
}

impl RegistrationView {
    pub(super) fn from_stored(request: StoredRecord<RegistrationRequests>) -> Result<Self, AbortError> {
        let id = request.id();
        let row = request.row;
        let field_value =
            |name: &str| row.values.iter().find(|entry| entry.field == name).map(|entry| entry.value.clone());
        Ok(Self {
            uuid: id.to_string(),
            creation_time: row.created_ms,
            status: status_name(row.status()?),
            last_update_time: row.changed_ms,
            birthdate: field_value("birthdate"),
            account_id: row.account()?.to_string(),
            affiliation: field_value("affiliation"),
            labels: row.labels.iter().map(|label| LabelView::from(LabelObject::from(label))).collect(),
            username: row.user_name,
            givenname: row.given_name,
            familyname: row.family_name,
            email: row.email,
            notes: row.notes,
        })
    }
}
