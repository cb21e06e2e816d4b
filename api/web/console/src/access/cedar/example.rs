//! The example with which the editor starts.

use serde_json::json;

const SCHEMA: &str = "entity Document { owner?: User, archived?: Bool };

action read, edit appliesTo { principal: User, resource: Document };";

const POLICIES: &str = r#"@id("users-read")
permit (principal, action == Action::"read", resource);

@id("owners-edit")
permit (principal, action == Action::"edit", resource)
when { resource has owner && resource.owner == principal };

@id("archive-is-read-only")
forbid (principal, action == Action::"edit", resource)
when { resource has archived && resource.archived };"#;

const TEST_CASES: &str = r#"  {"name": "users read", "action": "read",
   "resource": {"type": "Document", "id": "plan"}, "decision": true},
  {"name": "others do not edit", "action": "edit",
   "resource": {"type": "Document", "id": "plan"}, "decision": false}"#;

/// The resource properties of a request that fits the example.
pub(super) const PROPERTIES: &str = r#"{"archived": true}"#;

/// Returns the schema, policies and test cases. They use `role`, because policies may name only roles that exist.
pub(super) fn build_files(role: Option<&str>) -> [String; 3] {
    let Some(role) = role.map(|role| json!(role)) else {
        return [SCHEMA.to_owned(), POLICIES.to_owned(), format!("[\n{TEST_CASES}\n]")];
    };
    let policies = format!(
        r#"{POLICIES}

@id("role-edits")
permit (principal in Role::{role}, action == Action::"edit", resource);"#
    );
    let test_cases = format!(
        r#"[
{TEST_CASES},
  {{"name": "the role edits", "action": "edit",
   "subject": {{"roles": [{role}]}},
   "resource": {{"type": "Document", "id": "plan"}}, "decision": true}}
]"#
    );
    [SCHEMA.to_owned(), policies, test_cases]
}
