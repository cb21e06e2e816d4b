//! Checks that a current response still contains everything that an older one did.

use anyhow::{Result, bail};
use serde_json::Value;

/// Schema keywords that constrain a value. Removing one from a request schema only makes it accept more.
const LIMITS: [&str; 5] = ["additionalProperties", "enum", "maxItems", "maxLength", "required"];
/// The parts of an OpenAPI document that describe requests.
const SENT: [&str; 2] = ["/requestBody/", "/parameters/"];
/// Members whose values advance while a cluster runs.
const MOVE_ON: [&str; 2] = ["/last_used", "/revision"];

/// Checks that `now` contains everything in `then`. Objects may have gained members, and arrays may have gained items,
/// in any order.
///
/// # Errors
/// When something is missing or has changed; the error names the first such value.
pub(crate) fn holds(now: &Value, then: &Value, at: &str) -> Result<()> {
    let is_sent = || SENT.iter().any(|sent| at.contains(sent));
    match (now, then) {
        (Value::Object(now), Value::Object(then)) => {
            for (name, then) in then {
                let Some(now) = now.get(name) else {
                    if is_sent() && LIMITS.contains(&name.as_str()) {
                        continue;
                    }
                    bail!("{at}/{name} is gone")
                };
                holds(now, then, &format!("{at}/{name}"))?;
            }
            let is_required = |schema: &Value| schema.is_array() || *schema == Value::Bool(true);
            if is_sent() && !then.contains_key("required") && now.get("required").is_some_and(is_required) {
                bail!("{at} was optional")
            }
        }
        // A request that used to be complete must not be rejected now.
        (Value::Array(now), Value::Array(then)) if is_sent() && at.ends_with("/required") => {
            if let Some(new) = now.iter().find(|name| !then.contains(name)) {
                bail!("{at} has {new}, which was optional");
            }
        }
        (Value::Array(now), Value::Array(then)) => {
            for (place, then) in then.iter().enumerate() {
                let kept = now.iter().any(|now| holds(now, then, at).is_ok());
                if !kept {
                    // Comparing with the item at the same position gives the most useful error.
                    let at = format!("{at}/{place}");
                    let Some(now) = now.get(place) else { bail!("{at} is gone: {then}") };
                    holds(now, then, &at)?;
                }
            }
        }
        // The provider has gained a capability.
        (Value::Bool(true), Value::Bool(false)) if at.ends_with("_supported") => {}
        (Value::String(now), Value::String(then)) if MOVE_ON.iter().any(|name| at.ends_with(name)) && now >= then => {}
        (Value::Number(now), Value::Number(then))
            if MOVE_ON.iter().any(|name| at.ends_with(name)) && now.as_u64() >= then.as_u64() => {}
        _ if now == then => {}
        _ => bail!("{at} was {then} and is {now}"),
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn additions_pass_and_losses_are_named() {
        let then = json!({"a": [{"id": 1, "x": "y"}, {"id": 2}], "b": 1});
        holds(&json!({"a": [{"id": 2}, {"id": 1, "x": "y", "more": 1}], "b": 1, "c": 2}), &then, "").unwrap();
        let lost = |now| holds(&now, &then, "").unwrap_err().to_string();
        assert_eq!(lost(json!({"a": [{"id": 1, "x": "z"}, {"id": 2}], "b": 1})), r#"/a/0/x was "y" and is "z""#);
        assert_eq!(lost(json!({"a": [{"id": 1, "x": "y"}], "b": 1})), r#"/a/1 is gone: {"id":2}"#);
        assert_eq!(lost(json!({"a": [{"id": 1, "x": "y"}, {"id": 2}]})), "/b is gone");
        let (no, yes) = (json!({"claims_parameter_supported": false}), json!({"claims_parameter_supported": true}));
        assert!(holds(&yes, &no, "").is_ok() && holds(&no, &yes, "").is_err());
    }

    #[test]
    fn dates_of_use_move_on_and_never_back() {
        let (then, now) = (json!({"last_used": "2026-12-22"}), json!({"last_used": "2027-01-03"}));
        assert!(holds(&now, &then, "").is_ok() && holds(&then, &now, "").is_err());
    }

    #[test]
    fn what_is_sent_in_may_be_limited_less_and_not_more() {
        let then = json!({"items": {"type": "string", "enum": ["a"]}, "required": ["items"]});
        let now = json!({"items": {"type": "string"}});
        let (sent, answered) = ("/paths/~/post/requestBody/schema", "/paths/~/post/responses/schema");
        holds(&now, &then, sent).unwrap();
        let refused = |now, then, at| holds(now, then, at).unwrap_err().to_string();
        assert_eq!(refused(&now, &then, answered), format!("{answered}/items/enum is gone"));
        let more = json!({"items": then["items"], "required": ["items", "name"]});
        assert_eq!(refused(&more, &then, sent), format!("{sent}/required has \"name\", which was optional"));
        holds(&more, &then, answered).unwrap();
    }
}
