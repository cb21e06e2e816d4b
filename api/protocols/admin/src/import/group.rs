//! Imports groups, their members and their managers.

use woad_admin_api::import::FormerGroup;
use woad_identity::GroupId;
use woad_identity::group::{self, NewGroup, Span};
use woad_identity::step::Step as _;
use woad_identity::user::Provenance;

use super::{Carried, Difference, Halt, Importing, differing, refused};
use crate::users::parts;

impl Importing<'_, '_, '_> {
    pub(super) fn make_group(&mut self, former: &FormerGroup) -> Result<Carried, Halt> {
        let parent = former.parent.as_deref().map(|parent| self.group(parent)).transpose()?;
        let seen = self.call.see(self.tx, &self.realm.key)?;
        let above = parent.map(|parent| seen.full_name(parent)).transpose()?.flatten().map(|name| name + "/");
        let same = seen
            .group_by_full_name(&(above.unwrap_or_default() + &former.name))?
            .filter(|_| !former.name.contains('/'));
        let id = former.id.as_deref().map(GroupId::parse).transpose();
        let id = id.map_err(|_| refused("the ID is not a UUID, and is not replaced"))?;
        if let Some(same) = same.filter(|same| id.is_none_or(|id| id == same.key.1)) {
            // Labels define what a group is, for example a VOMS role.
            let has = |name: &String| same.row.labels.iter().any(|label| label.name == *name);
            if let Some(missing) = former.labels.iter().find(|label| !has(&label.0.name)) {
                return Err(refused(format!("the existing group with this name lacks the label {}", missing.0.name)));
            }
            return Ok(Carried { was_there: true, id: same.key.1.0, ..Carried::default() });
        }
        let new = NewGroup {
            id: id.unwrap_or_else(|| GroupId::from_random(self.fresh(false))),
            name: former.name.clone(),
            parent,
            description: woad_identity::text::one_line(&former.description, 1024),
            labels: parts(&former.labels),
            attributes: parts(&former.attributes),
            external_id: former.external_id.clone(),
            manager: None,
        };
        group::create(self.tx, &self.realm.key, &new, self.caller).step()?;
        Ok(Carried { id: new.id.0, ..Carried::default() })
    }

    pub(super) fn compare_group(&self, former: &FormerGroup, id: GroupId) -> Difference {
        let here = self.call.see(self.tx, &self.realm.key)?.group(id)?;
        Ok(differing(here.map(|here| Vec::from_iter((here.row.name != former.name).then_some("name")))))
    }

    pub(super) fn membership(
        &mut self,
        person: &str,
        group: &str,
        (starts_ms, ends_ms): (u64, u64),
    ) -> Result<Carried, Halt> {
        let (person, group) = (self.person(person)?, self.group(group)?);
        let span = Some(Span { starts_ms, ends_ms }).filter(|span| *span != Span::ALWAYS);
        Carried::unless_there(
            group::add_member(self.tx, &self.realm.key, person, group, span, Provenance::Import, self.caller).step(),
        )
    }

    pub(super) fn manager(&mut self, person: &str, group: &str) -> Result<Carried, Halt> {
        let (person, group) = (self.person(person)?, self.group(group)?);
        Carried::unless_there(group::add_manager(self.tx, &self.realm.key, group, person, self.caller).step())
    }
}
