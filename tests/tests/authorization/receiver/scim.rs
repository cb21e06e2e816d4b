//! The receiver's SCIM resources. Like Slack, it cannot filter by `externalId`. Like AWS IAM Identity Center, it requires
//! `displayName` and takes at most 100 members in a request.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

/// Resources by their path, such as `Users/ann`. A resource's ID is the name that it was created with.
#[derive(Default)]
pub(crate) struct Directory(pub(crate) BTreeMap<String, Value>);

fn apply_operation(resource: &mut Value, operation: &Value) -> Option<()> {
    let mut members = resource["members"].as_array().cloned().unwrap_or_default();
    match (operation["op"].as_str()?, operation["path"].as_str()?) {
        ("add", "members") => members.extend(operation["value"].as_array().filter(|new| new.len() <= 100)?.clone()),
        ("remove", path) => members.retain(|member| path != format!("members[value eq {}]", member["value"])),
        ("replace", path) if path != "members" => {
            resource[path] = operation["value"].clone();
            return Some(());
        }
        _ => return None,
    }
    resource["members"] = members.into();
    Some(())
}

impl Directory {
    pub(crate) fn get(&self, path: &str) -> &Value {
        self.0.get(path).unwrap_or(&Value::Null)
    }

    pub(crate) fn members(&self, group: &str) -> BTreeSet<&str> {
        self.get(&format!("Groups/{group}"))["members"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|member| member["value"].as_str())
            .collect()
    }

    pub(super) fn handle(&mut self, method: &str, path: &str, filter: &str, mut body: Value) -> (u16, Value) {
        let error = |status, detail: &str| (status, json!({ "detail": detail }));
        let name = if path == "Users" { "userName" } else { "displayName" };
        let mut listed = self.0.iter().filter(|(key, _)| key.starts_with(path)).map(|(_, resource)| resource);
        match (method, path.contains('/')) {
            ("GET", false) if filter.starts_with("externalId") => error(400, "unsupported filter"),
            ("GET", false) => (
                200,
                json!({ "Resources": listed.find(|resource| filter == format!("{name} eq {}", resource[name])).as_slice() }),
            ),
            ("POST", _) if body["displayName"].is_null() => error(400, "displayName is required"),
            ("POST", _) if listed.any(|resource| resource[name] == body[name]) => error(409, "the name is taken"),
            ("POST", _) => {
                body["id"] = body[name].clone();
                self.0.insert(format!("{path}/{}", body[name].as_str().unwrap_or_default()), body.clone());
                (201, body)
            }
            ("DELETE", _) => self.0.remove(path).map_or(error(404, "not found"), |resource| (200, resource)),
            _ => {
                let Some(resource) = self.0.get_mut(path) else { return error(404, "not found") };
                if method == "PUT" {
                    *resource = body;
                } else if body["Operations"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .any(|operation| apply_operation(resource, operation).is_none())
                {
                    return error(400, "unsupported operation");
                }
                (200, resource.clone())
            }
        }
    }
}
