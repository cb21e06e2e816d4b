//! Combines the values of a client's mappers into custom claims. Several mappers can contribute to one claim: to
//! different members of an object, or to the same list.

use std::collections::BTreeMap;

use woad_admin_api::claim::SetClaimRequest;

use super::translate::{MappedValue, quote};

/// A mapper's value, with the scope that a token needs for it.
#[derive(PartialEq, Eq)]
struct ClaimPart<'a> {
    value: MappedValue,
    scope: Option<&'a str>,
}

impl ClaimPart<'_> {
    fn format_condition(&self) -> Option<String> {
        self.scope.map(|scope| format!("{} in scopes", quote(scope)))
    }

    /// Returns whether two values cannot both be in their claim.
    fn conflicts_with(&self, other: &MappedValue) -> bool {
        let value = &self.value;
        if value.path == other.path {
            value != other && [value.value_type, other.value_type] != ["list"; 2]
        } else {
            value.path.starts_with(&other.path) || other.path.starts_with(&value.path)
        }
    }
}

struct MergedClaim<'a> {
    destinations: Vec<&'static str>,
    parts: Vec<ClaimPart<'a>>,
}

/// The custom claims of one client, by name.
#[derive(Default)]
pub(super) struct MergedClaims<'a>(BTreeMap<String, MergedClaim<'a>>);

/// Formats the expression for the parts that share the first `depth` names of their paths, and returns its type.
fn format_parts(parts: &[&ClaimPart<'_>], depth: usize) -> (String, &'static str) {
    let Some(first) = parts.first() else { return ("none".to_owned(), "string") };
    let (expression, value_type) = if first.value.path.len() > depth {
        let mut members: BTreeMap<&str, Vec<&ClaimPart<'_>>> = BTreeMap::new();
        for part in parts {
            members.entry(part.value.path.get(depth).map_or("", String::as_str)).or_default().push(part);
        }
        let members =
            members.iter().map(|(name, parts)| format!("{}: {}", quote(name), format_parts(parts, depth + 1).0));
        (format!("{{{}}}", members.collect::<Vec<_>>().join(", ")), "object")
    } else if parts.iter().all(|part| part.value == first.value) {
        (first.value.expression.clone(), first.value.value_type)
    } else {
        let format_list = |part: &&ClaimPart<'_>| {
            let condition = part.format_condition().map(|condition| format!(" if {condition} else []"));
            format!("({} | list{})", part.value.expression, condition.unwrap_or_default())
        };
        (format!("({}) | unique", parts.iter().map(format_list).collect::<Vec<_>>().join(" + ")), "list")
    };
    // Keycloak omits a computed list if it is empty.
    let expression = if value_type == "list" { format!("({expression} | list or none)") } else { expression };
    let Some(mut conditions) = parts.iter().map(|part| part.format_condition()).collect::<Option<Vec<_>>>() else {
        return (expression, value_type);
    };
    conditions.dedup();
    (format!("{expression} if {} else none", conditions.join(" or ")), value_type)
}

impl<'a> MergedClaims<'a> {
    /// Adds a value. The error is the reason why it cannot be combined with an earlier one.
    pub(super) fn add(
        &mut self,
        value: MappedValue,
        scope: Option<&'a str>,
        destinations: Vec<&'static str>,
    ) -> Result<(), String> {
        let name = value.path.first().cloned().unwrap_or_default();
        let claim = self
            .0
            .entry(name.clone())
            .or_insert_with(|| MergedClaim { destinations: destinations.clone(), parts: Vec::new() });
        let part = ClaimPart { value, scope };
        if claim.parts.iter().all(|earlier| *earlier == part) {
            let added: Vec<_> = destinations.into_iter().filter(|name| !claim.destinations.contains(name)).collect();
            claim.destinations.extend(added);
            claim.parts = vec![part];
        } else if claim.destinations != destinations {
            return Err(format!("another mapper sets the claim {name} for other tokens"));
        } else if claim.parts.iter().any(|earlier| earlier.conflicts_with(&part.value)) {
            return Err(format!("another mapper sets the claim {name} too"));
        } else {
            claim.parts.push(part);
        }
        Ok(())
    }

    pub(super) fn contains(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    pub(super) fn into_definitions(self) -> BTreeMap<String, SetClaimRequest> {
        let to_definition = |claim: &MergedClaim<'_>| {
            let (expression, value_type) = format_parts(&claim.parts.iter().collect::<Vec<_>>(), 1);
            let destinations = claim.destinations.iter().map(|name| (*name).to_owned()).collect();
            SetClaimRequest { expression, value_type: value_type.to_owned(), destinations }
        };
        self.0.into_iter().map(|(name, claim)| (name, to_definition(&claim))).collect()
    }
}
