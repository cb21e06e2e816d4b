//! The values of an expression's variables.

use std::collections::BTreeMap;
use std::sync::Arc;

use minijinja::Value;
use minijinja::value::{Enumerator, Object, ObjectRepr};
use serde_json::json;

use super::expression::Variable;
use crate::ids::GroupId;

pub(super) const USER_FIELDS: [&str; 6] = ["id", "username", "name", "given_name", "family_name", "email"];
pub(super) const CLIENT_FIELDS: [&str; 1] = ["id"];

/// The data about a user that expressions see. An empty string is a missing value.
#[derive(Debug, Default)]
pub(crate) struct UserVariables<'a> {
    pub(crate) id: String,
    pub(crate) username: &'a str,
    pub(crate) name: String,
    pub(crate) given_name: &'a str,
    pub(crate) family_name: &'a str,
    pub(crate) email: &'a str,
    pub(crate) attributes: Vec<(&'a str, &'a str)>,
    pub(crate) groups: Vec<(GroupId, &'a str)>,
    pub(crate) roles: Vec<&'a str>,
    pub(crate) realm_roles: Vec<&'a str>,
    pub(crate) amr: Vec<&'a str>,
    pub(crate) acr: &'a str,
}

impl UserVariables<'_> {
    /// Returns the variables as a hook receives them.
    pub(crate) fn to_json(&self) -> serde_json::Map<String, serde_json::Value> {
        let fields = [self.id.as_str(), self.username, &self.name, self.given_name, self.family_name, self.email];
        let user: BTreeMap<_, _> = USER_FIELDS.into_iter().zip(fields).filter(|(_, value)| !value.is_empty()).collect();
        let attributes: BTreeMap<_, _> = self.attributes.iter().map(|(name, value)| (name, [value])).collect();
        let groups: Vec<_> = self.groups.iter().map(|(_, name)| name).collect();
        let members = [
            ("user", json!(user)),
            ("attributes", json!(attributes)),
            ("groups", json!(groups)),
            ("roles", json!(self.roles)),
            ("realm_roles", json!(self.realm_roles)),
            ("amr", json!(self.amr)),
            ("acr", json!(self.acr)),
        ];
        members.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }
}

/// The variables for the expressions of one request.
#[derive(Debug)]
pub(crate) struct ExpressionContext(Vec<(Variable, Value)>);

impl ExpressionContext {
    /// Builds the values of those variables that some expression uses.
    pub(crate) fn build(
        client: &str,
        scopes: &[&str],
        user: &UserVariables<'_>,
        is_used: impl Fn(Variable) -> bool,
    ) -> Value {
        let mut values = Vec::new();
        let mut add =
            |variable, build: &dyn Fn() -> Value| values.extend(is_used(variable).then(|| (variable, build())));
        add(Variable::Client, &|| Value::from_pairs(CLIENT_FIELDS.into_iter().zip([client])));
        add(Variable::Scopes, &|| scopes.iter().copied().collect());
        add(Variable::User, &|| {
            let fields = [user.id.as_str(), user.username, &user.name, user.given_name, user.family_name, user.email];
            Value::from_pairs(USER_FIELDS.into_iter().zip(fields).filter(|(_, value)| !value.is_empty()))
        });
        add(Variable::Attributes, &|| {
            let pairs = user.attributes.iter().map(|(name, value)| (Value::from(*name), Value::from(*value)));
            Value::from_object(AttributeMap(pairs.collect()))
        });
        add(Variable::Groups, &|| user.groups.iter().map(|(_, name)| *name).collect());
        add(Variable::GroupIds, &|| user.groups.iter().map(|(id, _)| id.to_string()).collect());
        add(Variable::Roles, &|| user.roles.iter().copied().collect());
        add(Variable::RealmRoles, &|| user.realm_roles.iter().copied().collect());
        add(Variable::Amr, &|| user.amr.iter().copied().collect());
        add(Variable::Acr, &|| user.acr.into());
        Value::from_object(Self(values))
    }
}

impl Object for ExpressionContext {
    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        let wanted = Variable::from_name(key.as_str()?)?;
        self.0.iter().find(|(variable, _)| *variable == wanted).map(|(_, value)| value.clone())
    }
}

/// A user's attributes. Each is a list, because on a string `in` searches for substrings: `'admin' in 'nonadmin'`. An
/// attribute that the user lacks is an empty list.
#[derive(Debug)]
struct AttributeMap(Vec<(Value, Value)>);

impl Object for AttributeMap {
    /// A sequence of names, so that `'x' in attributes` is not true for every name.
    fn repr(self: &Arc<Self>) -> ObjectRepr {
        ObjectRepr::Iterable
    }

    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        key.as_str()?;
        Some(self.0.iter().filter(|(name, _)| name == key).map(|(_, value)| value).collect())
    }

    fn enumerate(self: &Arc<Self>) -> Enumerator {
        Enumerator::Values(self.0.iter().map(|(name, _)| name.clone()).collect())
    }
}
