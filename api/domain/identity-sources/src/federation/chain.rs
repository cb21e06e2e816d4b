//! Trust chains (§4, §10), their constraints (§6.2) and the resolution of an entity's metadata.

use url::Url;
use woad_identity::federation::Anchor;

use super::Members;
use super::policy::Policy;
use super::statement::{Naming, Statement};

/// A trust chain whose signatures and constraints have been verified.
#[derive(Clone, Debug)]
pub struct Chain {
    /// The entity configuration of the leaf.
    pub(super) own: Statement,
    /// The subordinate statements, from the one about the leaf up to the one issued by the trust anchor.
    pub(super) above: Vec<Statement>,
    /// The entity configuration of the trust anchor.
    pub(super) anchor: Statement,
}

impl Naming {
    fn allows(&self, id: &str) -> bool {
        let url = Url::parse(id).ok();
        let host = url.as_ref().and_then(Url::host_str).unwrap_or_default().trim_end_matches('.');
        let matches = |name: &String| {
            let name = name.to_ascii_lowercase();
            if name.starts_with('.') { host.ends_with(&name) } else { host == name }
        };
        !self.excluded.iter().any(matches) && self.permitted.as_ref().is_none_or(|all| all.iter().any(matches))
    }
}

impl Chain {
    /// Verifies the statements from the leaf's entity configuration up to the trust anchor's.
    ///
    /// # Errors
    /// A description of the first invalid link or violated constraint.
    pub fn verify(
        own: Statement,
        above: Vec<Statement>,
        (anchor, trusted): (Statement, &Anchor),
    ) -> Result<Self, String> {
        if anchor.subject() != trusted.id || above.is_empty() {
            return Err(format!("the chain does not end at {}", trusted.id));
        }
        anchor.check_signed_by(trusted.keys.as_ref().unwrap_or(&anchor.keys))?;
        let lower = [&own].into_iter().chain(&above);
        for (lower, upper) in lower.zip(above.iter().chain([&anchor])) {
            if lower.claims.iss != upper.claims.sub {
                return Err(format!("the statement of {} is about {}, not about {}", upper.claims.iss, upper.claims.sub, lower.claims.iss));
            }
            lower.check_signed_by(&upper.keys)?;
        }
        for (between, statement) in above.iter().enumerate() {
            let (by, constraints) = (&statement.claims.iss, &statement.claims.constraints);
            if constraints.max_path_length.is_some_and(|most| between > most) {
                return Err(format!("{by} allows fewer intermediates below it"));
            }
            let mut below = above.iter().take(between + 1).map(Statement::subject);
            if let Some(id) = below.find(|id| !constraints.naming.allows(id)) {
                return Err(format!("{by} does not allow the name of {id}"));
            }
        }
        Ok(Self { own, above, anchor })
    }

    /// Returns the trust anchor's entity ID.
    #[must_use]
    pub fn anchor(&self) -> &str {
        self.anchor.subject()
    }

    /// Returns the entity ID of the leaf's immediate superior.
    #[must_use]
    pub fn superior(&self) -> &str {
        self.above.first().map_or("", |statement| &statement.claims.iss)
    }

    /// Returns the earliest expiry time of the chain's statements.
    #[must_use]
    pub fn ends(&self) -> u64 {
        self.above.iter().chain([&self.anchor]).map(|statement| statement.ends).fold(self.own.ends, u64::min)
    }

    /// Resolves the leaf's metadata for one entity type: its own metadata, overridden by its immediate superior's, with
    /// the policies of all superiors applied (§6.1.4).
    ///
    /// # Errors
    /// When the leaf is not of this type, the policies conflict, or its metadata violates them.
    pub fn metadata(&self, kind: &str) -> Result<Members, String> {
        let forbids = |one: &Statement| {
            one.claims.constraints.allowed_entity_types.as_ref().is_some_and(|all| !all.iter().any(|one| one == kind))
        };
        let own = self.own.claims.metadata.get(kind).filter(|_| !self.above.iter().any(forbids));
        let mut metadata =
            own.cloned().ok_or_else(|| format!("{} has no entity type {kind} under {}", self.own.subject(), self.anchor()))?;
        metadata.extend(self.above.first().and_then(|one| one.claims.metadata.get(kind)).cloned().unwrap_or_default());
        let mut policy = Policy::default();
        for Statement { claims, .. } in self.above.iter().rev() {
            let merged =
                policy.merge(claims.metadata_policy.get(kind).into_iter().flatten(), &claims.metadata_policy_crit);
            merged.map_err(|why| format!("the policy of {} can't be used: {why}", claims.iss))?;
        }
        policy.apply(metadata).map_err(|why| format!("the metadata violates the policies under {}: {why}", self.anchor()))
    }
}
