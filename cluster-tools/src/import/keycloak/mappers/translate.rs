//! Translates one protocol mapper into the expressions of custom claims.

use serde_json::Value;
use woad_admin_api::import::MFA_GROUP;

use super::MapperContext;
use crate::import::keycloak::{get_field, get_str, is_set};
use crate::units::pluralise;

/// The members of the claim `address`, each with the default name of its attribute.
const ADDRESS_MEMBERS: [(&str, &str); 6] = [
    ("formatted", "formatted"),
    ("street_address", "street"),
    ("locality", "locality"),
    ("region", "region"),
    ("postal_code", "postal_code"),
    ("country", "country"),
];

/// A value that a mapper puts in a claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MappedValue {
    /// The claim's name, followed by the names of the nested members that lead to the value.
    pub(super) path: Vec<String>,
    pub(super) expression: String,
    /// The name of the custom claim type.
    pub(super) value_type: &'static str,
}

/// An expression with the name of its type, or the reason why there is none.
type ExpressionResult = Result<(String, &'static str), String>;

/// Formats a string literal. The expression language has the escapes of JSON.
pub(super) fn quote(text: &str) -> String {
    Value::from(text).to_string()
}

pub(super) fn format_literal(value: &Value) -> String {
    match value {
        Value::Null => "none".to_owned(),
        Value::Array(items) => format!("[{}]", items.iter().map(format_literal).collect::<Vec<_>>().join(", ")),
        Value::Object(members) => {
            let members = members.iter().map(|(name, value)| format!("{}: {}", quote(name), format_literal(value)));
            format!("{{{}}}", members.collect::<Vec<_>>().join(", "))
        }
        plain => plain.to_string(),
    }
}

/// Splits a claim name at its dots. A backslash escapes the next character.
fn split_claim_name(name: &str) -> Vec<String> {
    let mut path = Vec::new();
    let mut part = String::new();
    let mut characters = name.chars();
    while let Some(character) = characters.next() {
        match character {
            '.' => path.push(std::mem::take(&mut part)),
            '\\' => part.extend(characters.next()),
            _ => part.push(character),
        }
    }
    path.push(part);
    path
}

/// Converts an expression for a list of strings to the type that a mapper specifies.
fn convert_list(list: &str, config: &Value) -> ExpressionResult {
    Ok(match (get_str(config, "jsonType.label"), is_set(config, "multivalued")) {
        ("" | "String", true) => (list.to_owned(), "list"),
        ("" | "String", false) => (format!("{list} | first"), "string"),
        ("long" | "int", true) => (format!("{list} | map('int')"), "list"),
        ("long" | "int", false) => (format!("{list} | map('int') | first"), "number"),
        ("boolean", false) => {
            (format!("({list} | map('lower') | first == 'true' if {list} | list else none)"), "boolean")
        }
        (other, _) => return Err(format!("its type {other} cannot be computed from text")),
    })
}

fn translate_attribute(name: &str, config: &Value, context: &MapperContext<'_>) -> ExpressionResult {
    let field = match name {
        "emailVerified" => return Ok(("user.email is defined".to_owned(), "boolean")),
        "id" | "username" | "email" => Some(name),
        "firstName" => Some("given_name"),
        "lastName" => Some("family_name"),
        _ => None,
    };
    if let Some(field) = field {
        let is_list = is_set(config, "multivalued");
        return Ok(if is_list { (format!("[user.{field}]"), "list") } else { (format!("user.{field}"), "string") });
    }
    if context.attributes.of_groups.contains(name) {
        return Err(format!("users inherit the attribute {name} from their groups"));
    }
    let facts = context.attributes.of_users.get(name).copied().unwrap_or_default();
    let values = format!("attributes[{}]", quote(name));
    match (facts.has_several_values, facts.has_comma) {
        (false, _) => convert_list(&values, config),
        (true, false) => convert_list(&format!("{values} | join(',') | split(',') | select"), config),
        (true, true) => Err(format!("the attribute {name} has several values, and some contain commas")),
    }
}

fn translate_constant(config: &Value) -> ExpressionResult {
    let text = get_str(config, "claim.value");
    let value = match get_str(config, "jsonType.label") {
        "" | "String" => Value::from(text),
        "boolean" => text.eq_ignore_ascii_case("true").into(),
        _ => serde_json::from_str(text).map_err(|_| "its value does not have its type")?,
    };
    let value_type = match value {
        Value::Null | Value::String(_) => "string",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::Array(_) => "list",
        Value::Object(_) => "object",
    };
    Ok((format_literal(&value), value_type))
}

fn add_prefix(list: String, prefix: &str) -> String {
    if prefix.is_empty() { list } else { format!("{list} | map('prefix', {})", quote(prefix)) }
}

fn translate_realm_roles(config: &Value, context: &MapperContext<'_>) -> ExpressionResult {
    let roles = context.allowed_realm_roles.as_ref().map_or_else(
        || "realm_roles".to_owned(),
        |allowed| format!("realm_roles | select('in', {})", format_literal(&allowed.iter().copied().collect())),
    );
    convert_list(&add_prefix(roles, get_str(config, "usermodel.realmRoleMapping.rolePrefix")), config)
}

fn translate_client_roles(config: &Value, context: &MapperContext<'_>) -> ExpressionResult {
    match get_str(config, "usermodel.clientRoleMapping.clientId") {
        "" if context.other_clients_with_roles.is_empty() => {}
        source if source == context.client_id => {}
        _ => return Err("it lists the roles of other clients".to_owned()),
    }
    convert_list(&add_prefix("roles".to_owned(), get_str(config, "usermodel.clientRoleMapping.rolePrefix")), config)
}

fn translate_address(config: &Value, context: &MapperContext<'_>) -> Result<Vec<MappedValue>, String> {
    let mut values = Vec::new();
    for (member, default) in ADDRESS_MEMBERS {
        let attribute = get_field(config, &format!("user.attribute.{default}")).as_str().unwrap_or(default);
        if context.attributes.is_used(attribute) {
            let (expression, value_type) = translate_attribute(attribute, &Value::Null, context)?;
            values.push(MappedValue { path: vec!["address".to_owned(), member.to_owned()], expression, value_type });
        }
    }
    Ok(values)
}

/// Describes the users for whom the translation of a mapper does not work, if there are any.
pub(super) fn find_warning(config: &Value, context: &MapperContext<'_>) -> Option<String> {
    let name = get_str(config, "user.attribute");
    let unverified = context.attributes.unverified_emails;
    if name == "email" && unverified != 0 {
        return Some(format!("gives no value for {} with an unverified email address", pluralise(unverified, "user")));
    }
    let is_numeric = ["int", "long"].contains(&get_str(config, "jsonType.label"));
    (is_numeric && context.attributes.of_users.get(name)?.has_non_integer)
        .then(|| format!("denies tokens to the users whose attribute {name} is not a whole number"))
}

/// Returns the values that a mapper puts in claims, or the reason why it cannot be translated.
pub(super) fn translate(mapper: &Value, context: &MapperContext<'_>) -> Result<Vec<MappedValue>, String> {
    let config = get_field(mapper, "config");
    let mut path = split_claim_name(get_str(config, "claim.name"));
    let (expression, value_type) = match get_str(mapper, "protocolMapper") {
        "oidc-address-mapper" => return translate_address(config, context),
        "oidc-usermodel-attribute-mapper" => translate_attribute(get_str(config, "user.attribute"), config, context)?,
        "oidc-usermodel-property-mapper" => match get_str(config, "user.attribute") {
            name @ ("id" | "username" | "email" | "emailVerified" | "firstName" | "lastName") => {
                translate_attribute(name, config, context)?
            }
            other => return Err(format!("custom claims cannot read the property {other}")),
        },
        "oidc-full-name-mapper" => {
            path = vec!["name".to_owned()];
            ("user.name".to_owned(), "string")
        }
        "oidc-hardcoded-claim-mapper" => translate_constant(config)?,
        // Keycloak lists only direct memberships, whereas in Woad a member also belongs to the group's ancestors.
        "oidc-group-membership-mapper" => {
            let filter = if is_set(config, "full.path") { "'prefix', '/'" } else { "'basename'" };
            (format!("groups | reject('eq', '{MFA_GROUP}') | without_ancestors | map({filter})"), "list")
        }
        "oidc-usermodel-realm-role-mapper" => translate_realm_roles(config, context)?,
        "oidc-usermodel-client-role-mapper" => {
            for part in &mut path {
                *part = part.replace("${client_id}", context.client_id);
            }
            translate_client_roles(config, context)?
        }
        other => return Err(format!("Woad has no counterpart of {other}")),
    };
    if path.iter().any(String::is_empty) {
        let problem = if path.len() == 1 { "is missing" } else { "has an empty part" };
        return Err(format!("its claim name {problem}"));
    }
    Ok(vec![MappedValue { path, expression, value_type }])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn claim_name_is_split_at_unescaped_dots() {
        assert_eq!(split_claim_name(r"https://lab\.example/x.a\\.b"), ["https://lab.example/x", r"a\", "b"]);
    }
}
