//! A rule as administrators write it, and its conversion to and from the stored form.

use raft_store_core::{AbortError, Read};

use super::record::StoredRule;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::text;
use crate::tokens::custom_claim::{self, CompiledExpression, CustomClaimError, Variable};

/// Maximum number of rules of a realm or of one client.
pub const MAX_RULES: usize = 32;
/// Maximum number of a realm's clients that have rules. Deleting a group reads all their rules.
pub const MAX_CLIENTS_WITH_RULES: usize = 1000;
/// Maximum length of a message for a user who is denied.
pub const MAX_MESSAGE_CHARS: usize = 300;
const MAX_NAME_CHARS: usize = 64;

/// The effect of a rule whose condition is true. In each case, the later rules of its list are not evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RuleAction {
    /// The list admits the user.
    Allow = 1,
    /// The list denies access.
    Deny = 2,
    /// The list admits the user if they have presented a second factor.
    RequireMfa = 3,
}

impl RuleAction {
    /// All actions.
    pub const ALL: [Self; 3] = [Self::Allow, Self::Deny, Self::RequireMfa];

    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Allow => "allow",
            Self::Deny => "deny",
            Self::RequireMfa => "require_mfa",
        }
    }

    /// Parses a name, in any letter case and with a hyphen or an underscore.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|action| action.name().eq_ignore_ascii_case(&name.trim().replace('-', "_")))
    }

    pub(super) fn from_stored(number: u32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|action| *action as u32 == number).ok_or_else(|| AbortError::corrupt("sign-in rule"))
    }
}

/// The definition of a rule, with groups by name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuleDefinition {
    /// The name, which is unique in its list.
    pub name: String,
    /// The `MiniJinja` expression that decides whether the rule applies.
    pub condition: String,
    /// The name of a [`RuleAction`].
    pub action: String,
    /// The message for a user whom the rule denies; empty for a general one.
    pub message: String,
}

/// The reason why a list of rules is not saved.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum SignInRuleError {
    #[error("rule {rule:?}: {field}: {reason}")]
    InvalidField { rule: String, field: &'static str, reason: String },
    #[error("rule {rule:?}: condition: there is no {kind} {name:?}")]
    ReferenceNotFound { rule: String, kind: &'static str, name: String },
    #[error("no such client")]
    ClientNotFound,
    #[error("no such user")]
    UserNotFound,
    #[error("a realm or client can have at most {MAX_RULES} sign-in rules")]
    TooManyRules,
    #[error("at most {MAX_CLIENTS_WITH_RULES} clients can have their own sign-in rules")]
    TooManyClients,
    #[error("the rule {0:?} would keep you from signing in: change it, or put a rule that allows you before it")]
    AuthorLockedOut(String),
    #[error("these rules would require MFA of all administrators, and none has a second factor: add one first")]
    NoAdministratorFactor,
    #[error("sign-in rules are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for SignInRuleError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidField { .. } => (ErrorClass::Invalid, "invalid-rule"),
            Self::ReferenceNotFound { kind: "group", .. } => (ErrorClass::NotFound, "no-such-group"),
            Self::ReferenceNotFound { .. } => (ErrorClass::NotFound, "no-such-role"),
            Self::ClientNotFound => (ErrorClass::NotFound, "no-such-client"),
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::TooManyRules | Self::TooManyClients => (ErrorClass::Unprocessable, "too-many-rules"),
            Self::AuthorLockedOut(_) => (ErrorClass::Conflict, "locks-out-author"),
            Self::NoAdministratorFactor => (ErrorClass::Conflict, "locks-out-administrators"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

impl RuleDefinition {
    pub(super) fn from_stored(read: &dyn Read, realm: &RealmId, rule: &StoredRule) -> Result<Self, AbortError> {
        Ok(Self {
            name: rule.name.clone(),
            condition: custom_claim::unbind(read, realm, &rule.condition)?,
            action: RuleAction::from_stored(rule.action)?.name().to_owned(),
            message: rule.message.clone(),
        })
    }

    /// Applies the checks that need no stored state. The result still has groups by name.
    fn parse(&self, is_for_client: bool, earlier: &[StoredRule]) -> Result<StoredRule, (&'static str, String)> {
        let (name, condition, message) = (text::trim(&self.name), self.condition.trim(), text::trim(&self.message));
        text::validate(name, 1, MAX_NAME_CHARS)
            .map_err(|_| ("name", format!("must be one line of 1 to {MAX_NAME_CHARS} characters")))?;
        if earlier.iter().any(|other| other.name == name) {
            return Err(("name", "an earlier rule has the same name".to_owned()));
        }
        let action = RuleAction::parse(&self.action)
            .ok_or_else(|| ("action", format!("{:?} is not allow, deny or require_mfa", self.action)))?;
        text::validate(message, 0, MAX_MESSAGE_CHARS)
            .map_err(|_| ("message", format!("must be one line of at most {MAX_MESSAGE_CHARS} characters")))?;
        if action != RuleAction::Deny && !message.is_empty() {
            return Err(("message", "only a rule that denies has a message".to_owned()));
        }
        custom_claim::validate_condition(condition).map_err(|reason| ("condition", reason))?;
        let compiled =
            CompiledExpression::from_stored(condition).map_err(|failure| ("condition", failure.to_string()))?;
        if !is_for_client
            && [Variable::Client, Variable::Scopes, Variable::Roles].into_iter().any(|name| compiled.uses(name))
        {
            let reason = "a realm's rules also apply without a client, so they cannot read client, scopes or roles: \
                          add the rule to a client, or use realm_roles";
            return Err(("condition", reason.to_owned()));
        }
        let [name, condition, message] = [name, condition, message].map(str::to_owned);
        Ok(StoredRule { name, condition, action: action as u32, message })
    }
}

/// Checks and binds a list. A condition of the `stored` list stays valid even if an identity source has deleted one of
/// its groups.
pub(super) fn to_stored(
    read: &dyn Read,
    realm: &RealmId,
    client: Option<&ClientId>,
    definitions: &[RuleDefinition],
    stored: &[StoredRule],
) -> Result<Result<Vec<StoredRule>, SignInRuleError>, AbortError> {
    if definitions.len() > MAX_RULES {
        return Ok(Err(SignInRuleError::TooManyRules));
    }
    let mut rules = Vec::new();
    for definition in definitions {
        let name = || text::to_single_line(&definition.name, MAX_NAME_CHARS);
        let mut rule = match definition.parse(client.is_some(), &rules) {
            Ok(rule) => rule,
            Err((field, reason)) => return Ok(Err(SignInRuleError::InvalidField { rule: name(), field, reason })),
        };
        let unchanged = match stored.iter().find(|old| old.name == rule.name) {
            Some(old) if custom_claim::unbind(read, realm, &old.condition)? == rule.condition => Some(&old.condition),
            _ => None,
        };
        let not_found = |kind, missing| SignInRuleError::ReferenceNotFound { rule: name(), kind, name: missing };
        rule.condition = match unchanged {
            Some(condition) => condition.clone(),
            None => match custom_claim::bind(read, realm, client, &rule.condition)? {
                Ok(bound) => bound,
                Err(CustomClaimError::RoleNotFound(role)) => return Ok(Err(not_found("role", role))),
                Err(CustomClaimError::GroupNotFound(group)) => return Ok(Err(not_found("group", group))),
                Err(_) => return Err(AbortError::corrupt("binding of a sign-in rule")),
            },
        };
        rules.push(rule);
    }
    Ok(Ok(rules))
}
