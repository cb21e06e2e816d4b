//! Checks that a current response still contains everything that an older one did.

use anyhow::{Result, bail};
use serde_json::Value;

/// Schema keywords that constrain a value. Removing one from a request schema only makes it accept more.
const CONSTRAINTS: [&str; 5] = ["additionalProperties", "enum", "maxItems", "maxLength", "required"];
/// The parts of an OpenAPI document that describe requests.
const REQUEST_PARTS: [&str; 2] = ["/requestBody/", "/parameters/"];
/// Members whose values advance while a cluster runs.
const ADVANCING_MEMBERS: [&str; 2] = ["/last_used", "/revision"];

/// Checks that `current` contains everything in `previous`. Objects may have gained members, and arrays may have gained
/// items, in any order.
///
/// # Errors
/// When something is missing or has changed; the error names the first such value.
pub(crate) fn check_compatible(current: &Value, previous: &Value, path: &str) -> Result<()> {
    let is_request = || REQUEST_PARTS.iter().any(|request_path| path.contains(request_path));
    match (current, previous) {
        (Value::Object(current), Value::Object(previous)) => {
            for (name, previous) in previous {
                let Some(current) = current.get(name) else {
                    if is_request() && CONSTRAINTS.contains(&name.as_str()) {
                        continue;
                    }
                    bail!("{path}/{name} is gone")
                };
                check_compatible(current, previous, &format!("{path}/{name}"))?;
            }
            let is_required = |schema: &Value| schema.is_array() || *schema == Value::Bool(true);
            if is_request() && !previous.contains_key("required") && current.get("required").is_some_and(is_required) {
                bail!("{path} was optional")
            }
        }
        // A request that used to be complete must not be rejected now.
        (Value::Array(current), Value::Array(previous)) if is_request() && path.ends_with("/required") => {
            if let Some(new) = current.iter().find(|name| !previous.contains(name)) {
                bail!("{path} has {new}, which was optional");
            }
        }
        (Value::Array(current), Value::Array(previous)) => {
            for (index, previous) in previous.iter().enumerate() {
                let is_compatible = current.iter().any(|current| check_compatible(current, previous, path).is_ok());
                if !is_compatible {
                    // Comparing with the item at the same position gives the most useful error.
                    let path = format!("{path}/{index}");
                    let Some(current) = current.get(index) else { bail!("{path} is gone: {previous}") };
                    check_compatible(current, previous, &path)?;
                }
            }
        }
        // The provider has gained a capability.
        (Value::Bool(true), Value::Bool(false)) if path.ends_with("_supported") => {}
        (Value::String(current), Value::String(previous))
            if ADVANCING_MEMBERS.iter().any(|name| path.ends_with(name)) && current >= previous => {}
        (Value::Number(current), Value::Number(previous))
            if ADVANCING_MEMBERS.iter().any(|name| path.ends_with(name)) && current.as_u64() >= previous.as_u64() => {}
        _ if current == previous => {}
        _ => bail!("{path} was {previous} and is {current}"),
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn additions_pass_and_removals_are_reported() {
        let previous = json!({"a": [{"id": 1, "x": "y"}, {"id": 2}], "b": 1});
        check_compatible(&json!({"a": [{"id": 2}, {"id": 1, "x": "y", "more": 1}], "b": 1, "c": 2}), &previous, "")
            .unwrap();
        let error_for = |current| check_compatible(&current, &previous, "").unwrap_err().to_string();
        assert_eq!(error_for(json!({"a": [{"id": 1, "x": "z"}, {"id": 2}], "b": 1})), r#"/a/0/x was "y" and is "z""#);
        assert_eq!(error_for(json!({"a": [{"id": 1, "x": "y"}], "b": 1})), r#"/a/1 is gone: {"id":2}"#);
        assert_eq!(error_for(json!({"a": [{"id": 1, "x": "y"}, {"id": 2}]})), "/b is gone");
        let no = json!({"claims_parameter_supported": false});
        let yes = json!({"claims_parameter_supported": true});
        assert!(check_compatible(&yes, &no, "").is_ok() && check_compatible(&no, &yes, "").is_err());
    }

    #[test]
    fn last_used_dates_may_advance_but_not_go_back() {
        let previous = json!({"last_used": "2026-12-22"});
        let current = json!({"last_used": "2027-01-03"});
        assert!(
            check_compatible(&current, &previous, "").is_ok() && check_compatible(&previous, &current, "").is_err()
        );
    }

    #[test]
    fn request_schemas_may_be_relaxed_but_not_tightened() {
        let previous = json!({"items": {"type": "string", "enum": ["a"]}, "required": ["items"]});
        let current = json!({"items": {"type": "string"}});
        let request_path = "/paths/~/post/requestBody/schema";
        let response_path = "/paths/~/post/responses/schema";
        check_compatible(&current, &previous, request_path).unwrap();
        let error_for = |current, previous, path| check_compatible(current, previous, path).unwrap_err().to_string();
        assert_eq!(error_for(&current, &previous, response_path), format!("{response_path}/items/enum is gone"));
        let stricter = json!({"items": previous["items"], "required": ["items", "name"]});
        assert_eq!(
            error_for(&stricter, &previous, request_path),
            format!("{request_path}/required has \"name\", which was optional")
        );
        check_compatible(&stricter, &previous, response_path).unwrap();
    }
}
