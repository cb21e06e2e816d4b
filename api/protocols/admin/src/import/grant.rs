//! Imports users' consents and refresh tokens, and the pairwise subjects by which clients know them.

use woad_admin_api::import::FormerGrant;
use woad_identity::UserId;
use woad_identity::import::{self, FormerToken};
use woad_identity::scope::ScopeList;
use woad_identity::step::Step as _;

use super::{Carried, Difference, Halt, Importing, digest, refused, unless};

fn scopes(grant: &FormerGrant) -> Result<ScopeList, Halt> {
    ScopeList::parse(&grant.scope)
        .ok()
        .filter(|scopes| !scopes.is_empty())
        .ok_or_else(|| refused("it has no valid list of scopes"))
}

impl Importing<'_, '_, '_> {
    pub(super) fn approval(&mut self, grant: &FormerGrant) -> Result<Carried, Halt> {
        let (person, client, scopes) = (self.person(&grant.person)?, self.client(&grant.client)?, scopes(grant)?);
        let approved =
            import::approve(self.tx, &self.realm.key, (person, &client), (&scopes, grant.expires_ms), self.caller);
        Carried::unless_there(approved.step())
    }

    pub(super) fn refresh_token(&mut self, grant: &FormerGrant) -> Result<Carried, Halt> {
        let person = self.person(&grant.person)?;
        let token = FormerToken {
            digest: digest(&grant.digest)?,
            client: self.client(&grant.client)?,
            scopes: scopes(grant)?,
            audience: grant.audience.clone(),
            expires_ms: grant.expires_ms,
            issued_ms: grant.issued_ms,
            exchanged: grant.exchanged,
        };
        Carried::unless_there(import::refresh_token(self.tx, &self.realm, (&token, person), self.caller).step())
    }

    pub(super) fn compare_token(&self, grant: &FormerGrant) -> Difference {
        let counts = import::refresh_token_counts(self.tx, &self.realm.key, &digest(&grant.digest)?, self.caller)?;
        Ok(unless(counts, "is no longer valid here"))
    }

    pub(super) fn pairwise_subject(&mut self, person: &str, sector: &str, subject: &str) -> Result<Carried, Halt> {
        let person = self.person(person)?;
        let id = UserId::parse(subject).ok().filter(|id| id.to_string() == subject);
        let subject = id.ok_or_else(|| refused("the subject is not a lower-case UUID"))?;
        let noted =
            import::pairwise_subject(self.tx, (&self.realm.key, &self.ledger), sector, (person, subject), self.caller);
        Carried::unless_there(noted.step())
    }
}
