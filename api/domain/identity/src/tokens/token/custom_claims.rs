//! Computes the custom claims of a token or response.

use std::sync::Arc;

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};

use super::profile::JwtProfile;
use super::roles::TokenRoles;
use super::scope_evaluation::current_user_scopes;
use super::user_claims::{ROLES, TokenUser};
use super::verify::{HOOK_CLAIMS, VerifiedToken};
use crate::authentication::session::{Amr, LiveSession};
use crate::clients::client::Clients;
use crate::query_cache::size;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::{
    self, ClaimDestination, ClaimEvaluationError, ClaimOwner, ClaimType, CompiledExpression, EvaluationFailure,
    ExpressionContext, SizeBudget, UserVariables, Variable,
};
use crate::tokens::scope::{Scope, ScopeList};
use crate::{RecordKey as _, access};

type EvaluationResult = Result<Result<CustomClaimValues, Box<ClaimEvaluationError>>, AbortError>;

/// The user whom the claims describe, and how they signed in.
#[derive(Clone, Copy)]
pub(super) struct ClaimSubject<'a> {
    pub(super) user: &'a TokenUser,
    pub(super) amr: &'a [Amr],
    pub(super) acr: Option<&'a str>,
    /// The user's roles, if the caller has loaded them and has checked that the sign-in is strong enough for them.
    pub(super) roles: Option<&'a TokenRoles>,
}

impl<'a> ClaimSubject<'a> {
    /// Loads the user's roles in the client. There are none if they need a second factor that the sign-in lacks.
    fn load_roles(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        client: &StoredRecord<Clients>,
    ) -> Result<TokenRoles, AbortError> {
        let profile = JwtProfile::for_client(&client.row, &client.row.scopes()?, &realm.row)?;
        let roles = TokenRoles::load(read, client, self.user, profile, [client.client_id().as_str()])?;
        let are_withheld = !roles.is_empty()
            && !Amr::is_multi_factor(self.amr)
            && access::roles_require_second_factor(read, realm, self.user.id())?;
        Ok(if are_withheld { TokenRoles::default() } else { roles })
    }

    pub(super) fn to_variables(self, roles: &'a TokenRoles, client_id: &str) -> UserVariables<'a> {
        let row = self.user.row();
        let trusted = row.attributes.iter().filter(|entry| !entry.is_self_entered());
        let group_names = self.user.groups().iter().map(|group| group.full_name.as_str());
        UserVariables {
            id: self.user.subject().to_string(),
            username: &row.user_name,
            name: self.user.name(),
            given_name: row.name.as_ref().map_or("", |name| &name.given),
            family_name: row.name.as_ref().map_or("", |name| &name.family),
            email: row.primary_email().filter(|email| email.verified).map_or("", |email| &email.value),
            attributes: trusted.map(|entry| (entry.name.as_str(), entry.value.as_str())).collect(),
            groups: self.user.facts().groups.iter().copied().zip(group_names).collect(),
            roles: roles.names_in(client_id),
            realm_roles: roles.names_in(""),
            amr: self.amr.iter().map(|method| method.name()).collect(),
            acr: self.acr.unwrap_or_default(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct ComputedClaim {
    name: String,
    destinations: u32,
    /// `None` omits the claim, and any standard claim that it replaces.
    value: Option<Value>,
}

impl ComputedClaim {
    fn is_role_filter(&self) -> bool {
        custom_claim::ROLE_FILTERS.contains(&self.name.as_str())
    }

    /// Keeps only those roles of the standard claim that this claim allows.
    fn filter_roles(&self, out: &mut Map<String, Value>) {
        let filter = self.value.as_ref().unwrap_or(&Value::Null);
        if out.get_mut(&self.name).is_some_and(|standard| !narrow(standard, filter)) {
            out.remove(&self.name);
        }
    }
}

/// Removes everything from `value` that `filter` does not have too, and returns whether anything is left. In the filter,
/// `true` allows a whole value, and a member `*` that is `true` allows all members.
fn narrow(value: &mut Value, filter: &Value) -> bool {
    if *filter == true || filter.get("*") == Some(&Value::Bool(true)) {
        return true;
    }
    match (value, filter) {
        (Value::Array(items), Value::Array(allowed)) => {
            items.retain(|item| allowed.contains(item));
            !items.is_empty()
        }
        (Value::Object(members), Value::Object(allowed)) => {
            members.retain(|name, member| allowed.get(name).is_some_and(|filter| narrow(member, filter)));
            !members.is_empty()
        }
        _ => false,
    }
}

/// The values of all custom claims that apply to a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CustomClaimValues {
    claims: Vec<ComputedClaim>,
    /// Whether an expression reads `amr` or `acr`. The access token then has to carry them to later requests.
    pub(super) depends_on_login: bool,
}

impl CustomClaimValues {
    /// Estimates the memory that the values take.
    pub(super) fn estimated_bytes(&self) -> usize {
        let values = self.claims.iter().filter_map(|claim| claim.value.as_ref());
        size::of_strings(self.claims.iter().map(|claim| claim.name.as_str())) + values.map(size::of_json).sum::<usize>()
    }

    /// Evaluates the claims of the client and of the scopes. Without a user, the claims that describe one are omitted.
    pub(super) fn evaluate(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        client: &StoredRecord<Clients>,
        scopes: &ScopeList,
        subject: Option<ClaimSubject<'_>>,
    ) -> EvaluationResult {
        let sets = custom_claim::load_applicable(read, realm, client, scopes)?;
        if sets.is_empty() {
            return Ok(Ok(Self::default()));
        }
        let definitions =
            sets.iter().flat_map(|set| set.row.claims.iter().map(move |(name, claim)| (set, name, claim)));
        let expressions: Vec<_> =
            definitions.clone().map(|(_, _, claim)| CompiledExpression::from_stored(&claim.expression)).collect();
        let is_used = |variable| expressions.iter().flatten().any(|expression| expression.uses(variable));

        let uses_roles = is_used(Variable::Roles) || is_used(Variable::RealmRoles);
        let without_roles = subject.filter(|subject| subject.roles.is_none() && uses_roles);
        let loaded =
            without_roles.map(|subject| subject.load_roles(read, realm, client)).transpose()?.unwrap_or_default();
        let client_id = client.client_id().as_str();
        let user = subject.map(|subject| subject.to_variables(subject.roles.unwrap_or(&loaded), client_id));
        let user = user.unwrap_or_default();
        let scopes: Vec<&str> = scopes.iter().map(Scope::as_str).collect();
        let context = ExpressionContext::build(client_id, &scopes, &user, is_used);

        let mut values =
            Self { claims: Vec::new(), depends_on_login: is_used(Variable::Amr) || is_used(Variable::Acr) };
        let withheld = subject.map_or(&[][..], |subject| subject.user.facts().withheld_groups);
        let mut budget = SizeBudget::new();
        for ((set, name, claim), expression) in definitions.zip(expressions) {
            let value_type = ClaimType::from_stored(claim.value_type)?;
            let compute = |expression: Arc<CompiledExpression>| -> Result<_, EvaluationFailure> {
                // A test for a group that the token withholds would be wrong, and its negation could grant access.
                let tests_withheld_group = withheld.iter().any(|id| claim.expression.contains(&id.to_string()));
                if tests_withheld_group || (subject.is_none() && expression.needs_user()) {
                    return Ok(None);
                }
                budget.convert(&expression.evaluate(&context)?, value_type)
            };
            match expression.and_then(compute) {
                Ok(value) => values.push(name, claim.destinations, value, user.email),
                Err(failure) => {
                    let owner = ClaimOwner::from_key(&set.key)?;
                    return Ok(Err(Box::new(ClaimEvaluationError { name: name.clone(), owner, failure })));
                }
            }
        }
        Ok(Ok(values))
    }

    /// Adds the claims that hooks returned. They replace custom claims of the same name.
    pub(crate) fn add_hook_claims(&mut self, claims: Map<String, Value>, destinations: &[ClaimDestination]) {
        let destinations = destinations.iter().fold(0, |bits, destination| bits | *destination as u32);
        for (name, value) in claims {
            self.push(&name, destinations, Some(value), "");
        }
    }

    /// Adds the claims that hooks returned to the access token and the ID token, and lists their names in the former.
    pub(super) fn add_hook_claims_to_tokens(&mut self, claims: Map<String, Value>) {
        if !claims.is_empty() {
            let names = claims.keys().map(String::as_str).collect();
            self.push(HOOK_CLAIMS, ClaimDestination::AccessToken as u32, Some(names), "");
            self.add_hook_claims(claims, &[ClaimDestination::AccessToken, ClaimDestination::IdToken]);
        }
    }

    fn push(&mut self, name: &str, destinations: u32, value: Option<Value>, verified_email: &str) {
        // The verification of the user's own address must not appear to cover a computed one.
        if name == "email" {
            let value = value.as_ref().map(|email| (!verified_email.is_empty() && email == verified_email).into());
            self.claims.push(ComputedClaim { name: "email_verified".to_owned(), destinations, value });
        }
        self.claims.push(ComputedClaim { name: name.to_owned(), destinations, value });
    }

    /// Evaluates the claims for an issued token, with the user's current data. The claims of hooks keep the values
    /// that they have in the token.
    pub(super) fn for_token(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        client: &StoredRecord<Clients>,
        scopes: &ScopeList,
        user: Option<&TokenUser>,
        token: &VerifiedToken,
    ) -> EvaluationResult {
        let mut result = Ok(Self::default());
        if may_have_claims(realm, client) {
            let (_, amr) = token.authentication();
            let acr = token.claims.other_claims.get("acr").and_then(Value::as_str);
            let subject = user.map(|user| ClaimSubject { user, amr: &amr, acr, roles: None });
            result = Self::evaluate(read, realm, client, scopes, subject)?;
        }
        if let Ok(values) = &mut result {
            values.add_hook_claims(token.hook_claims(), &[ClaimDestination::Userinfo, ClaimDestination::Introspection]);
        }
        Ok(result)
    }

    /// Evaluates the claims for a signed-in user who has granted these scopes.
    pub(crate) fn for_session(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        client: &StoredRecord<Clients>,
        scopes: &ScopeList,
        session: &LiveSession,
    ) -> EvaluationResult {
        if !may_have_claims(realm, client) {
            return Ok(Ok(Self::default()));
        }
        let user = TokenUser::load(read, realm, session.user().clone())?.in_sector(
            read,
            realm,
            &client.row.pairwise_sector,
        )?;
        let scopes = current_user_scopes(read, realm, client, &user, scopes)?;
        let subject = ClaimSubject { user: &user, amr: session.amr(), acr: session.acr(), roles: None };
        Self::evaluate(read, realm, client, &scopes, Some(subject))
    }

    /// Drops the access token claims that the token has gained since it was issued, so that introspection can only
    /// narrow them: a list keeps its common items, and any other changed value is omitted.
    pub(super) fn limit_to_issued(&mut self, issued: &Map<String, Value>) {
        for claim in self
            .claims
            .iter_mut()
            .filter(|claim| !ClaimDestination::Introspection.is_in(claim.destinations) && !claim.is_role_filter())
        {
            match (&mut claim.value, issued.get(&claim.name)) {
                (Some(Value::Array(items)), Some(Value::Array(issued))) => items.retain(|item| issued.contains(item)),
                (value, issued) => *value = value.take().filter(|current| Some(current) == issued),
            }
        }
    }

    /// Keeps a custom claim named `roles` out of the access token.
    pub(super) fn withhold_roles_from_access_token(&mut self) {
        for claim in self.claims.iter_mut().filter(|claim| claim.name == ROLES) {
            claim.destinations &= !(ClaimDestination::AccessToken as u32);
        }
    }

    /// Adds the claims for one destination. They replace standard claims of the same name, except that Keycloak's role
    /// claims can only be narrowed.
    pub(crate) fn add_to(&self, out: &mut Map<String, Value>, destination: ClaimDestination) {
        for claim in self.claims.iter().filter(|claim| destination.is_in(claim.destinations)) {
            match &claim.value {
                _ if claim.is_role_filter() => claim.filter_roles(out),
                Some(value) => drop(out.insert(claim.name.clone(), value.clone())),
                None => drop(out.remove(&claim.name)),
            }
        }
    }
}

const fn may_have_claims(realm: &StoredRecord<Realms>, client: &StoredRecord<Clients>) -> bool {
    client.row.has_custom_claims || realm.row.has_scope_claims
}
