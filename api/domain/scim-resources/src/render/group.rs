//! Renders a group record as a SCIM resource.

use raft_store_core::{Abort, Stored};
use serde_json::{Map, Value, json};
use woad_identity::group::{Group, Groups};
use woad_identity::user::{Label, User};
use woad_identity::{GroupId, UserId};

use super::needs::Members;
use super::{Renderer, Shown, TooManyMembers, put, put_all};
use crate::schema::{GROUPS, INDIGO_GROUP, USERS};

impl Renderer<'_> {
    /// Renders a group, before the projection is applied.
    ///
    /// # Errors
    /// Inner: when its members were requested and there are too many. Outer: when storage fails.
    pub(crate) fn group(&self, stored: &Stored<Groups>) -> Result<Result<Shown, TooManyMembers>, Abort> {
        let (row, id) = (&stored.row, stored.key.1);
        let mut revision = stored.revision;
        let mut fields = fields(row);
        let mut extension = match fields.remove(INDIGO_GROUP.id) {
            Some(Value::Object(extension)) => extension,
            _ => Map::new(),
        };
        if let (Some(parent), Some(Value::Object(fields))) = (row.parent(), extension.get_mut("parentGroup")) {
            fields.insert("$ref".into(), self.location(&GROUPS, &parent.to_string()).into());
            if let (true, Some(name)) = (self.needs.full_names, self.seen.full_name(parent)?) {
                fields.insert("display".into(), name.into());
            }
        }
        if let (true, Some(name)) = (self.needs.full_names, self.seen.full_name(id)?) {
            extension.insert("fullName".into(), name.into());
        }
        let mut body = Map::new();
        body.insert("schemas".into(), vec![GROUPS.core.id, INDIGO_GROUP.id].into());
        body.insert("id".into(), id.to_string().into());
        body.append(&mut fields);
        match self.members(id)? {
            Ok(members) => put_all(&mut body, "members", members),
            Err(too_many) => return Ok(Err(too_many)),
        }
        if !extension.is_empty() {
            body.insert(INDIGO_GROUP.id.into(), extension.into());
        }
        if self.wants("meta") {
            revision = self.seen.group_revision(stored)?;
            let meta = self.meta(&GROUPS, &id.to_string(), row.created_ms, row.modified_ms, revision);
            body.insert("meta".into(), meta);
        }
        Ok(Ok(Shown { body, revision }))
    }

    fn members(&self, id: GroupId) -> Result<Result<Vec<Value>, TooManyMembers>, Abort> {
        let users = match &self.needs.members {
            Members::No => return Ok(Ok(Vec::new())),
            Members::These(users) => {
                let mut found = Vec::new();
                for user in users {
                    found.extend(self.seen.membership(*user, id)?.map(|member| member.key.1));
                }
                found
            }
            Members::IfFew | Members::All => {
                let limit = self.needs.members.limit();
                let members = self.seen.members(id, None, limit + 1)?;
                if members.len() > limit {
                    let few = self.needs.members == Members::IfFew;
                    return Ok(if few { Ok(Vec::new()) } else { Err(TooManyMembers::OfOne) });
                }
                members.iter().map(|member| member.key.1).collect()
            }
        };
        if let Err(too_many) = self.spend(users.len()) {
            return Ok(Err(too_many));
        }
        Ok(Ok(users.into_iter().map(|user| self.member(user)).collect::<Result<Vec<_>, Abort>>()?))
    }

    fn member(&self, id: UserId) -> Result<Value, Abort> {
        let text = id.to_string();
        let mut member = json!({ "value": text, "$ref": self.location(&USERS, &text), "type": USERS.name });
        if let (true, Some(user)) = (self.needs.member_names, self.seen.user(id)?)
            && let Some(fields) = member.as_object_mut()
        {
            fields.insert("display".into(), member_name(&user.row).into());
        }
        Ok(member)
    }
}

/// Returns a member's `display` value: the display name, or else the user name.
#[must_use]
pub fn member_name(user: &User) -> &str {
    if user.display_name.is_empty() { &user.user_name } else { &user.display_name }
}

/// Renders the attributes that need only the group's own record.
#[must_use]
pub fn fields(row: &Group) -> Map<String, Value> {
    let mut out = Map::new();
    put(&mut out, "externalId", &row.external_id);
    put(&mut out, "displayName", &row.name);
    let mut extension = Map::new();
    put(&mut extension, "description", &row.description);
    if let Some(parent) = row.parent() {
        extension.insert("parentGroup".into(), json!({ "value": parent.to_string() }));
    }
    put_all(&mut extension, "labels", row.labels.iter().map(label).collect());
    if !extension.is_empty() {
        out.insert(INDIGO_GROUP.id.into(), extension.into());
    }
    out
}

/// Renders a label of a user or a group.
pub(super) fn label(label: &Label) -> Value {
    let mut out = Map::new();
    put(&mut out, "prefix", &label.prefix);
    put(&mut out, "name", &label.name);
    put(&mut out, "value", &label.value);
    out.into()
}
