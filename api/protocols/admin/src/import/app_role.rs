//! Imports application roles and their holders.

use woad_authorization::role::{self, RoleFields};
use woad_identity::group::Span;
use woad_identity::role::Holder;
use woad_identity::text::one_line;

use super::{Carried, Halt, Importing, refused};

/// The import keys of a user and of a group, of which one is set.
type Whose<'a> = (Option<&'a str>, Option<&'a str>);

impl Importing<'_, '_, '_> {
    fn holder(&self, (person, group): Whose<'_>) -> Result<Option<Holder>, Halt> {
        Ok(match (person, group) {
            (Some(person), _) => Some(Holder::Person(self.person(person)?)),
            (None, Some(group)) => Some(Holder::Group(self.group(group)?)),
            (None, None) => None,
        })
    }

    pub(super) fn has_app_role(&self, role: &str, whose: Whose<'_>) -> Result<bool, Halt> {
        Ok(role::is_given(self.tx, &self.realm.key, (&role::named(role)?, self.holder(whose)?), self.caller)?)
    }

    pub(super) fn app_role(&mut self, role: &str, description: &str, includes: &[String]) -> Result<Carried, Halt> {
        let name = role::named(role)?;
        if !name.application().is_empty() {
            self.client(name.application())?;
        }
        // The role's holders at the source would gain whatever a role with this name grants in this realm.
        if self.has_app_role(role, (None, None))? {
            return Err(refused("the realm already has a role with this name"));
        }
        let (mut carried, mut fields) =
            (Carried::default(), RoleFields { description: one_line(description, 512), ..RoleFields::default() });
        for other in includes {
            match self.brought(&format!("role:{other}")) {
                Ok(_) => fields.includes.push(other.clone()),
                Err(Halt::Outcome(_)) => {
                    carried.notes.push(format!("imported without {other}, which was not imported before it"));
                }
                Err(abort) => return Err(abort),
            }
        }
        role::define(self.tx, &self.realm.key, &name, &fields, self.caller)?;
        Ok(carried)
    }

    pub(super) fn app_role_holder(&mut self, role: &str, whose: Whose<'_>) -> Result<Carried, Halt> {
        self.brought(&format!("role:{role}"))?;
        let holder = self.holder(whose)?.ok_or_else(|| refused("it specifies neither a user nor a group"))?;
        if self.has_app_role(role, whose)? {
            return Ok(Carried { was_there: true, ..Carried::default() });
        }
        role::grant(self.tx, &self.realm.key, (&role::named(role)?, holder), Span::ALWAYS, self.caller)?;
        Ok(Carried::default())
    }
}
