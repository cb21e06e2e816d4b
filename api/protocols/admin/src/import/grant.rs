//! Imports users' consents and refresh tokens, and the pairwise subjects by which clients know them.

use woad_admin_api::import::ImportedGrant;
use woad_identity::UserId;
use woad_identity::lifecycle::import::{self, ImportedRefreshToken};
use woad_identity::tokens::scope::ScopeList;
use woad_identity::transaction_step::TransactionStep as _;

use super::{ComparisonResult, ImportError, ImportedRecord, Importer, decode_sha256, note_if_missing, reject};

fn parse_scopes(grant: &ImportedGrant) -> Result<ScopeList, ImportError> {
    let scopes = ScopeList::parse(&grant.scope).map_err(|_| reject("the list of scopes is invalid"))?;
    if scopes.is_empty() { Err(reject("it has no scopes")) } else { Ok(scopes) }
}

impl Importer<'_, '_, '_> {
    pub(super) fn import_consent(&mut self, grant: &ImportedGrant) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(&grant.user)?;
        let client = self.resolve_client(&grant.client)?;
        let scopes = parse_scopes(grant)?;
        let approved =
            import::create_consent(self.tx, &self.realm.key, user, &client, &scopes, grant.expires_ms, self.caller);
        ImportedRecord::from_create_result(approved.into_result())
    }

    pub(super) fn import_refresh_token(&mut self, grant: &ImportedGrant) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(&grant.user)?;
        let token = ImportedRefreshToken {
            digest: decode_sha256(&grant.digest)?,
            client: self.resolve_client(&grant.client)?,
            scopes: parse_scopes(grant)?,
            audience: grant.audience.clone(),
            expires_ms: grant.expires_ms,
            issued_ms: grant.issued_ms,
            exchanged: grant.exchanged,
        };
        ImportedRecord::from_create_result(
            import::create_refresh_token(self.tx, &self.realm, &token, user, self.caller).into_result(),
        )
    }

    pub(super) fn compare_token(&self, grant: &ImportedGrant) -> ComparisonResult {
        let is_valid =
            import::has_refresh_token(self.tx, &self.realm.key, &decode_sha256(&grant.digest)?, self.caller)?;
        Ok(note_if_missing(is_valid, "is no longer valid here"))
    }

    pub(super) fn import_pairwise_subject(
        &mut self,
        user: &str,
        sector: &str,
        subject: &str,
    ) -> Result<ImportedRecord, ImportError> {
        let user = self.resolve_user(user)?;
        let id = UserId::parse(subject).ok().filter(|id| id.to_string() == subject);
        let subject = id.ok_or_else(|| reject("the subject is not a lower-case UUID"))?;
        let recorded =
            import::set_pairwise_subject(self.tx, &self.realm.key, &self.ledger, sector, user, subject, self.caller);
        ImportedRecord::from_create_result(recorded.into_result())
    }
}
