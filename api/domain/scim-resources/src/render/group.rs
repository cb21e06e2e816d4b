//! Renders a group record as a SCIM resource.

use raft_store_core::{AbortError, StoredRecord};
use serde_json::{Map, Value, json};
use woad_identity::users::group::{Group, Groups};
use woad_identity::users::user::{Label, User};
use woad_identity::{GroupId, RecordKey, UserId};

use super::related::MemberSelection;
use super::{RenderedResource, Renderer, TooManyMembersError, insert_list, insert_string};
use crate::schema::{GROUPS, INDIGO_GROUP, USERS};

impl Renderer<'_> {
    /// Renders a group, before the projection is applied.
    ///
    /// # Errors
    /// Inner error: when its members were requested and there are too many. Outer error: when storage fails.
    pub(crate) fn render_group(
        &self,
        stored: &StoredRecord<Groups>,
    ) -> Result<Result<RenderedResource, TooManyMembersError>, AbortError> {
        let row = &stored.row;
        let id = stored.id();
        let mut revision = stored.revision;
        let mut fields = render_group_fields(row);
        let mut extension = match fields.remove(INDIGO_GROUP.id) {
            Some(Value::Object(extension)) => extension,
            _ => Map::new(),
        };
        if let (Some(parent), Some(Value::Object(fields))) = (row.parent(), extension.get_mut("parentGroup")) {
            fields.insert("$ref".into(), self.location(&GROUPS, &parent.to_string()).into());
            if let (true, Some(name)) = (self.related_data.full_names, self.access.full_name(parent)?) {
                fields.insert("display".into(), name.into());
            }
        }
        if let (true, Some(name)) = (self.related_data.full_names, self.access.full_name(id)?) {
            extension.insert("fullName".into(), name.into());
        }
        let mut body = Map::new();
        body.insert("schemas".into(), vec![GROUPS.core.id, INDIGO_GROUP.id].into());
        body.insert("id".into(), id.to_string().into());
        body.append(&mut fields);
        match self.render_members(id)? {
            Ok(members) => insert_list(&mut body, "members", members),
            Err(error) => return Ok(Err(error)),
        }
        if !extension.is_empty() {
            body.insert(INDIGO_GROUP.id.into(), extension.into());
        }
        if self.includes("meta") {
            revision = self.access.group_revision(stored)?;
            let meta = self.render_meta(&GROUPS, &id.to_string(), row.created_ms, row.modified_ms, revision);
            body.insert("meta".into(), meta);
        }
        Ok(Ok(RenderedResource { body, revision }))
    }

    fn render_members(&self, id: GroupId) -> Result<Result<Vec<Value>, TooManyMembersError>, AbortError> {
        let users = match &self.related_data.members {
            MemberSelection::Omit => return Ok(Ok(Vec::new())),
            MemberSelection::Only(users) => {
                let mut selected_members = Vec::new();
                for user in users {
                    selected_members.extend(self.access.membership(*user, id)?.map(|member| member.user_id()));
                }
                selected_members
            }
            MemberSelection::IfFew | MemberSelection::All => {
                let limit = self.related_data.members.limit();
                let members = self.access.members(id, None, limit + 1)?;
                if members.len() > limit {
                    let is_optional = self.related_data.members == MemberSelection::IfFew;
                    return Ok(if is_optional { Ok(Vec::new()) } else { Err(TooManyMembersError::InResource) });
                }
                members.iter().map(RecordKey::user_id).collect()
            }
        };
        if let Err(error) = self.spend_budget(users.len()) {
            return Ok(Err(error));
        }
        Ok(Ok(users.into_iter().map(|user| self.render_member(user)).collect::<Result<Vec<_>, AbortError>>()?))
    }

    fn render_member(&self, id: UserId) -> Result<Value, AbortError> {
        let text = id.to_string();
        let mut member = json!({ "value": text, "$ref": self.location(&USERS, &text), "type": USERS.name });
        if let (true, Some(user)) = (self.related_data.member_names, self.access.user(id)?)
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
pub fn render_group_fields(row: &Group) -> Map<String, Value> {
    let mut out = Map::new();
    insert_string(&mut out, "externalId", &row.external_id);
    insert_string(&mut out, "displayName", &row.name);
    let mut extension = Map::new();
    insert_string(&mut extension, "description", &row.description);
    if let Some(parent) = row.parent() {
        extension.insert("parentGroup".into(), json!({ "value": parent.to_string() }));
    }
    insert_list(&mut extension, "labels", row.labels.iter().map(render_label).collect());
    if !extension.is_empty() {
        out.insert(INDIGO_GROUP.id.into(), extension.into());
    }
    out
}

/// Renders a label of a user or a group.
pub(super) fn render_label(label: &Label) -> Value {
    let mut out = Map::new();
    insert_string(&mut out, "prefix", &label.prefix);
    insert_string(&mut out, "name", &label.name);
    insert_string(&mut out, "value", &label.value);
    out.into()
}
