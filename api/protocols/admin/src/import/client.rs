//! Imports clients and their owners.

use woad_admin_api::import::ImportedClient;
use woad_identity::ClientId;
use woad_identity::clients::client::{self, registration};
use woad_identity::lifecycle::import::{self, ImportedSecret, LedgerEntry};
use woad_identity::tokens::custom_claim::{self, ClaimOwner};
use woad_identity::transaction_step::TransactionStep as _;

use super::{ComparisonResult, ImportError, ImportedRecord, Importer, decode_sha256, describe_differences, reject};
use crate::claims::to_definition;

fn parse_client(imported: &ImportedClient) -> Result<import::ImportedClient, ImportError> {
    Ok(import::ImportedClient {
        id: ClientId::parse(&imported.id).map_err(|_| {
            reject("the client ID must be at most 256 visible ASCII characters; an invalid ID is not replaced")
        })?,
        fields: imported.fields.clone(),
        secret: match (&imported.secret, &imported.secret_digest) {
            (Some(secret), _) => ImportedSecret::Plain(secret.0.clone()),
            (None, Some(hash)) => decode_sha256(&hash.0).map_or(ImportedSecret::None, ImportedSecret::Digest),
            (None, None) => ImportedSecret::None,
        },
        active: !imported.disabled,
        dynamically_registered: imported.dynamically_registered,
        created_ms: imported.created_ms,
        last_used_ms: imported.last_used_ms,
        registration_tokens: imported
            .registration_tokens
            .iter()
            .map(|token_hash| decode_sha256(token_hash))
            .collect::<Result<_, _>>()?,
    })
}

impl Importer<'_, '_, '_> {
    pub(super) fn import_client(&mut self, imported: &ImportedClient) -> Result<ImportedRecord, ImportError> {
        let parsed = parse_client(imported)?;
        let mut notes = import::create_client(self.tx, &self.realm, &parsed, self.caller).into_result()?;
        let owner = ClaimOwner::Client(parsed.id.clone());
        for (name, filter) in &imported.role_filters {
            let definition = to_definition(filter.clone());
            let saved = custom_claim::set(self.tx, &self.realm.key, &owner, name, &definition, self.caller)?;
            if let Err(error) = saved.into_inner() {
                client::set_active(self.tx, &self.realm.key, &parsed.id, false, self.caller).into_result()?;
                notes.push(format!(
                    "is suspended, because its tokens would have more roles than at the source: the claim {name}, which \
                     withholds them, cannot be saved ({error})"
                ));
            }
        }
        Ok(ImportedRecord { suspended: imported.disabled, notes, ..ImportedRecord::default() })
    }

    pub(super) fn compare_client(
        &mut self,
        imported: &ImportedClient,
        key: &str,
        entry: LedgerEntry,
    ) -> ComparisonResult {
        let disabled = imported.disabled;
        let imported = parse_client(imported)?;
        if disabled && !entry.suspended {
            client::set_active(self.tx, &self.realm.key, &imported.id, false, self.caller).into_result()?;
        }
        if disabled != entry.suspended {
            self.ledger.record(self.tx, key, LedgerEntry { suspended: disabled, ..entry })?;
        }
        if disabled && !entry.suspended {
            return Ok(Some("was disabled at the source since the last import, and is now disabled here".to_owned()));
        }
        Ok(describe_differences(import::diff_client(self.tx, &self.realm, &imported, self.caller)?))
    }

    pub(super) fn list_client_problems(&self, imported: &ImportedClient) -> Result<Vec<String>, ImportError> {
        Ok(import::list_client_problems(self.tx, &self.realm.key, &parse_client(imported)?, self.caller)?)
    }

    pub(super) fn import_owner(&mut self, user: &str, client: &str) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(user)?;
        let client = self.resolve_client(client)?;
        ImportedRecord::from_create_result(
            registration::add_owner(self.tx, &self.realm.key, &client, user, self.caller).into_result(),
        )
    }
}
