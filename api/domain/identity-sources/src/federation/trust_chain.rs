//! Trust chains (OpenID Federation §4, §10), their constraints (§6.2) and the resolution of an entity's metadata.

use serde_json::Value;
use url::Url;
use woad_identity::protocols::openid_federation::TrustAnchor;

use super::JsonObject;
use super::metadata_policy::MetadataPolicy;
use super::statement::{EntityStatement, NamingConstraints};

/// A trust chain whose signatures and constraints have been verified.
#[derive(Clone, Debug)]
pub struct TrustChain {
    /// The entity configuration of the leaf.
    pub(super) leaf: EntityStatement,
    /// The subordinate statements, from the one about the leaf up to the one issued by the trust anchor.
    pub(super) subordinate_statements: Vec<EntityStatement>,
    /// The entity configuration of the trust anchor.
    pub(super) anchor: EntityStatement,
}

impl NamingConstraints {
    fn allows(&self, id: &str) -> bool {
        let url = Url::parse(id).ok();
        let host = url.as_ref().and_then(Url::host_str).unwrap_or_default().trim_end_matches('.');
        let matches_host = |name: &String| {
            let name = name.to_ascii_lowercase();
            if name.starts_with('.') { host.ends_with(&name) } else { host == name }
        };
        !self.excluded.iter().any(matches_host)
            && self.permitted.as_ref().is_none_or(|list| list.iter().any(matches_host))
    }
}

impl TrustChain {
    /// Verifies the statements from the leaf's entity configuration up to the trust anchor's.
    ///
    /// # Errors
    /// A description of the first invalid link or violated constraint.
    pub fn verify(
        leaf: EntityStatement,
        subordinate_statements: Vec<EntityStatement>,
        anchor: EntityStatement,
        trusted: &TrustAnchor,
    ) -> Result<Self, String> {
        if anchor.subject() != trusted.id || subordinate_statements.is_empty() {
            return Err(format!("the chain does not end at {}", trusted.id));
        }
        // A configuration in place of a subordinate statement would displace the superior's metadata (§3.2).
        if let Some(own) = subordinate_statements.iter().find(|statement| statement.issuer() == statement.subject()) {
            return Err(format!("the statement about {} was issued by that entity itself", own.subject()));
        }
        anchor.verify_signature(trusted.keys.as_ref().unwrap_or(&anchor.keys))?;
        let lower = [&leaf].into_iter().chain(&subordinate_statements);
        for (lower, upper) in lower.zip(subordinate_statements.iter().chain([&anchor])) {
            if lower.claims.iss != upper.claims.sub {
                return Err(format!(
                    "the statement of {} is about {}, not about {}",
                    upper.claims.iss, upper.claims.sub, lower.claims.iss
                ));
            }
            lower.verify_signature(&upper.keys)?;
        }
        for (intermediates, statement) in subordinate_statements.iter().enumerate() {
            let issuer = &statement.claims.iss;
            let constraints = &statement.claims.constraints;
            if constraints.max_path_length.is_some_and(|max| intermediates > max) {
                return Err(format!("{issuer} allows fewer intermediates below it"));
            }
            let mut subordinate_ids =
                subordinate_statements.iter().take(intermediates + 1).map(EntityStatement::subject);
            if let Some(id) = subordinate_ids.find(|id| !constraints.naming.allows(id)) {
                return Err(format!("{issuer} does not allow the name of {id}"));
            }
        }
        Ok(Self { leaf, subordinate_statements, anchor })
    }

    /// Returns the trust anchor's entity ID.
    #[must_use]
    pub fn anchor(&self) -> &str {
        self.anchor.subject()
    }

    /// Returns the entity ID of the leaf's immediate superior.
    #[must_use]
    pub fn superior(&self) -> &str {
        self.subordinate_statements.first().map_or("", |statement| &statement.claims.iss)
    }

    /// Returns the earliest expiry time of the chain's statements.
    #[must_use]
    pub fn expires_at(&self) -> u64 {
        self.subordinate_statements
            .iter()
            .chain([&self.anchor])
            .map(|statement| statement.expires_at)
            .fold(self.leaf.expires_at, u64::min)
    }

    /// Resolves the leaf's metadata for one entity type: its own metadata, overridden by its immediate superior's, with
    /// the policies of all superiors applied (§6.1.4). Parameters that are then still missing get the values in
    /// `defaults`, to which the policies apply too.
    ///
    /// # Errors
    /// When the leaf is not of this type, the policies conflict, or its metadata violates them.
    pub fn resolve_metadata(&self, entity_type: &str, defaults: &JsonObject) -> Result<JsonObject, String> {
        let forbids_type = |statement: &EntityStatement| {
            statement
                .claims
                .constraints
                .allowed_entity_types
                .as_ref()
                .is_some_and(|list| !list.iter().any(|allowed| allowed == entity_type))
        };
        let leaf = self
            .leaf
            .claims
            .metadata
            .get(entity_type)
            .filter(|_| !self.subordinate_statements.iter().any(forbids_type));
        let mut metadata = leaf.cloned().ok_or_else(|| {
            format!("{} has no entity type {entity_type} under {}", self.leaf.subject(), self.anchor())
        })?;
        // As in dynamic registration, the leaf's own empty value is an omission.
        let is_empty = |value: &Value| value.is_null() || *value == "" || value.as_array().is_some_and(Vec::is_empty);
        metadata.retain(|name, value| !(defaults.contains_key(name) && is_empty(value)));
        metadata.extend(
            self.subordinate_statements
                .first()
                .and_then(|statement| statement.claims.metadata.get(entity_type))
                .cloned()
                .unwrap_or_default(),
        );
        let mut policy = MetadataPolicy::default();
        for EntityStatement { claims, .. } in self.subordinate_statements.iter().rev() {
            let merged = policy
                .merge(claims.metadata_policy.get(entity_type).into_iter().flatten(), &claims.metadata_policy_crit);
            merged.map_err(|reason| format!("the policy of {} cannot be used: {reason}", claims.iss))?;
        }
        let describe = |reason| format!("the metadata violates the policies under {}: {reason}", self.anchor());
        let mut with_defaults = defaults.clone();
        with_defaults.extend(policy.clone().apply(metadata).map_err(describe)?);
        policy.without_removals().apply(with_defaults).map_err(describe)
    }
}
