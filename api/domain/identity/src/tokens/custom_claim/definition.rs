//! A claim as administrators write it, and its conversion to and from the stored form.

use raft_store_core::{AbortError, Read};

use super::binding::unbind;
use super::context::{ExpressionContext, UserVariables};
use super::error::{CustomClaimError, EvaluationFailure};
use super::expression::{self, CompiledExpression};
use super::kinds::{ClaimDestination, ClaimType};
use super::names::{self, RolesClaimPolicy};
use super::record::CustomClaim;
use super::value::SizeBudget;
use crate::ids::{GroupId, RealmId};

/// The definition of a custom claim, with groups by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClaimDefinition {
    /// The `MiniJinja` expression that computes the value.
    pub expression: String,
    /// The name of the JSON type; empty means `string`.
    pub value_type: String,
    /// The names of the destinations; none means `id_token` and `userinfo`.
    pub destinations: Vec<String>,
}

impl ClaimDefinition {
    pub(super) fn from_stored(read: &dyn Read, realm: &RealmId, claim: &CustomClaim) -> Result<Self, AbortError> {
        let destinations = ClaimDestination::ALL.into_iter().filter(|candidate| candidate.is_in(claim.destinations));
        Ok(Self {
            expression: unbind(read, realm, &claim.expression)?,
            value_type: ClaimType::from_stored(claim.value_type)?.name().to_owned(),
            destinations: destinations.map(|destination| destination.name().to_owned()).collect(),
        })
    }

    fn parse_type(&self) -> Result<ClaimType, CustomClaimError> {
        match self.value_type.as_str() {
            "" => Ok(ClaimType::String),
            name => ClaimType::parse(name).ok_or_else(|| CustomClaimError::UnknownType(name.to_owned())),
        }
    }

    fn parse_destinations(&self) -> Result<u32, CustomClaimError> {
        if self.destinations.is_empty() {
            return Ok(ClaimDestination::IdToken as u32 | ClaimDestination::Userinfo as u32);
        }
        self.destinations.iter().try_fold(0, |bits, name| match ClaimDestination::parse(name) {
            Some(destination) => Ok(bits | destination as u32),
            None => Err(CustomClaimError::UnknownDestination(name.clone())),
        })
    }

    /// Applies the checks that need no stored state. The result still has groups by name.
    pub(super) fn parse(&self, name: &str, policy: RolesClaimPolicy) -> Result<CustomClaim, CustomClaimError> {
        let value_type = self.parse_type()?;
        let destinations = self.parse_destinations()?;
        names::validate(name, destinations, policy)?;
        let text = self.expression.trim();
        expression::validate(text).map_err(CustomClaimError::InvalidExpression)?;
        // Other failures may depend on a user's data, so they only cause a warning.
        match evaluate_for(text, value_type, &typical_user()) {
            Err(
                failure @ (EvaluationFailure::WrongType(_)
                | EvaluationFailure::OutOfFuel
                | EvaluationFailure::TooLarge
                | EvaluationFailure::NotJson),
            ) => Err(CustomClaimError::InvalidExpression(failure.to_string())),
            _ => Ok(CustomClaim { expression: text.to_owned(), value_type: value_type as u32, destinations }),
        }
    }

    /// Checks a definition for a client with Keycloak's claims, which need not exist yet.
    ///
    /// # Errors
    /// When the name or the definition is invalid.
    pub fn validate_for_import(&self, name: &str) -> Result<(), CustomClaimError> {
        self.parse(name, RolesClaimPolicy::Keycloak).map(drop)
    }

    /// Returns a warning if a valid definition fails for an example user. Such users would get no tokens.
    #[must_use]
    pub fn find_warning(&self) -> Option<String> {
        let text = self.expression.trim();
        let value_type = self.parse_type().ok().filter(|_| expression::validate(text).is_ok())?;
        let minimal_user = UserVariables { id: "1".to_owned(), username: "1", ..UserVariables::default() };
        [
            (minimal_user, "without attributes, groups, roles, name or verified email address"),
            (typical_user(), "with several groups and roles"),
        ]
        .iter()
        .find_map(|(user, description)| {
            let failure = evaluate_for(text, value_type, user).err()?;
            Some(format!("a user {description} would get no tokens, because the expression fails: {failure}"))
        })
    }
}

/// Returns an example user. The values are digits, so that they suit the type `number` too.
pub(super) fn typical_user() -> UserVariables<'static> {
    UserVariables {
        id: "1".to_owned(),
        username: "1",
        name: "1".to_owned(),
        given_name: "1",
        family_name: "1",
        email: "1@example.org",
        attributes: Vec::new(),
        groups: vec![(GroupId([1; 16]), "1"), (GroupId([2; 16]), "2")],
        roles: vec!["1", "2"],
        realm_roles: vec!["1", "2"],
        amr: vec!["pwd"],
        acr: "1",
    }
}

fn evaluate_for(text: &str, value_type: ClaimType, user: &UserVariables<'_>) -> Result<(), EvaluationFailure> {
    let context = ExpressionContext::build("1", &["openid"], user, |_| true);
    SizeBudget::new().convert(&CompiledExpression::from_stored(text)?.evaluate(&context)?, value_type).map(drop)
}
