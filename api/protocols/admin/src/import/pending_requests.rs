//! Imports pending registration requests and group requests.

use woad_admin_api::import::ImportedRegistration;
use woad_enrolment::{group_request, registration};
use woad_identity::lifecycle::registration::{ProfileFieldValue, RegistrationRequest};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::Certificate;
use woad_identity::{RequestId, UserId};

use super::{ImportError, ImportedRecord, Importer, reject};
use crate::users::{linked_identities, to_record_parts};

impl Importer<'_, '_, '_> {
    pub(super) fn import_registration_request(
        &mut self,
        imported: &ImportedRegistration,
    ) -> Result<ImportedRecord, ImportError> {
        let account = imported.account.as_deref().map(UserId::parse).transpose().map_err(reject)?;
        let account = account.unwrap_or_else(|| UserId::from_random(self.second_id_bytes()));
        if self.call.authorize_read(self.tx, &self.realm.key)?.user(account)?.is_some() {
            return Err(reject("an existing user already has the ID of the requested account"));
        }
        let certificate =
            imported.certificate.as_ref().map(linked_identities::parse_certificate).transpose()?.map(|new| {
                let names = new.identity.normalised();
                let subject = names.subject.as_str().to_owned();
                let issuer = names.issuer.as_str().to_owned();
                Certificate { subject, issuer, pem: names.pem, ..Certificate::default() }
            });
        let affiliation = ProfileFieldValue { field: "affiliation".to_owned(), value: imported.affiliation.clone() };
        let row = RegistrationRequest {
            user_name: imported.user_name.clone(),
            given_name: imported.given.clone(),
            family_name: imported.family.clone(),
            email: imported.email.clone(),
            notes: imported.notes.clone(),
            values: Some(affiliation).filter(|affiliation| !affiliation.value.is_empty()).into_iter().collect(),
            certificate,
            account_elsewhere: imported.linked.as_ref().map(linked_identities::to_linked_identity),
            labels: to_record_parts(&imported.labels),
            account: account.0.to_vec(),
            created_ms: imported.created_ms,
            ..RegistrationRequest::default()
        };
        let id = RequestId::from_random(self.first_id_bytes());
        ImportedRecord::from_create_result(
            registration::import_request(self.tx, &self.realm, id, &row, self.caller).into_result(),
        )
    }

    pub(super) fn import_group_request(
        &mut self,
        user: &str,
        group: &str,
        notes: &str,
    ) -> Result<ImportedRecord, ImportError> {
        let user_id = self.resolve_user(user)?;
        let group_id = self.resolve_group(group)?;
        let id = RequestId::from_random(self.first_id_bytes());
        ImportedRecord::from_create_result(
            group_request::import_request(self.tx, &self.realm, user_id, group_id, notes, id, self.caller)
                .into_result(),
        )
    }
}
