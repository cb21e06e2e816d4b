//! Imports the custom claims of clients.

use std::collections::BTreeSet;

use woad_admin_api::claim::SetClaimRequest;
use woad_admin_api::import::MAX_CLAIMS_PER_CLIENT;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};
use woad_identity::transaction_step::TransactionStep as _;

use super::{ComparisonResult, ImportError, ImportedRecord, Importer, reject};
use crate::claims::to_definition;

const _: () = assert!(MAX_CLAIMS_PER_CLIENT == custom_claim::MAX_CLAIMS_PER_OWNER);

fn is_same_claim(existing: &ClaimDefinition, request: &SetClaimRequest) -> bool {
    existing.expression == request.expression.trim()
        && BTreeSet::from_iter(&existing.destinations) == BTreeSet::from_iter(&request.destinations)
}

impl Importer<'_, '_, '_> {
    pub(super) fn import_claim(
        &mut self,
        client: &str,
        name: &str,
        request: &SetClaimRequest,
    ) -> Result<ImportedRecord, ImportError> {
        let definition = to_definition(request.clone());
        // A dry run does not get further, because the client does not exist in it.
        definition.validate_for_import(name).map_err(reject)?;
        let id = self.resolve_client(client)?;
        match self.call.authorize_read(self.tx, &self.realm.key)?.client(&id)? {
            Some(client) if client.row.keycloak_claims => {}
            // The tokens of a client from an earlier release must not change unnoticed.
            Some(_) => {
                return Err(reject(
                    "its client does not have Keycloak's claims: enable them with woadctl client update \
                     --keycloak-claims, and import again",
                ));
            }
            None => return Err(reject("its client was deleted here")),
        }
        let owner = ClaimOwner::Client(id);
        let existing = custom_claim::list(self.tx, &self.realm.key, &owner, self.caller)?.remove(name);
        if existing.is_some_and(|existing| !is_same_claim(&existing, request)) {
            let notes = vec!["the client already has a claim with this name, which is kept".to_owned()];
            return Ok(ImportedRecord { already_existed: true, notes, ..ImportedRecord::default() });
        }
        custom_claim::set(self.tx, &self.realm.key, &owner, name, &definition, self.caller).into_result()?;
        Ok(ImportedRecord::default())
    }

    pub(super) fn compare_claim(&self, client: &str, name: &str, request: &SetClaimRequest) -> ComparisonResult {
        let owner = ClaimOwner::Client(self.resolve_client(client)?);
        Ok(match custom_claim::list(self.tx, &self.realm.key, &owner, self.caller)?.get(name) {
            None => Some("was removed here".to_owned()),
            Some(existing) if is_same_claim(existing, request) => None,
            Some(_) => Some(format!("differs from the source, where it is now: {}", request.expression)),
        })
    }
}
