//! Imports application roles and their holders.

use woad_authorization::role::{self, RoleSettings};
use woad_identity::text::to_single_line;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group::MembershipPeriod;

use super::{ImportError, ImportedRecord, Importer, reject};

/// The import keys of a user and of a group, of which one is set.
type HolderKeys<'a> = (Option<&'a str>, Option<&'a str>);

impl Importer<'_, '_, '_> {
    fn resolve_holder(&self, (user, group): HolderKeys<'_>) -> Result<Option<RoleHolder>, ImportError> {
        Ok(match (user, group) {
            (Some(user), _) => Some(RoleHolder::User(self.resolve_user(user)?)),
            (None, Some(group)) => Some(RoleHolder::Group(self.resolve_group(group)?)),
            (None, None) => None,
        })
    }

    pub(super) fn app_role_exists(&self, role: &str) -> Result<bool, ImportError> {
        Ok(role::is_assigned(self.tx, &self.realm.key, &role::parse_name(role)?, None, self.caller)?)
    }

    pub(super) fn has_app_role(&self, role: &str, holder_keys: HolderKeys<'_>) -> Result<bool, ImportError> {
        Ok(role::is_assigned(
            self.tx,
            &self.realm.key,
            &role::parse_name(role)?,
            self.resolve_holder(holder_keys)?,
            self.caller,
        )?)
    }

    pub(super) fn import_app_role(
        &mut self,
        role: &str,
        description: &str,
        includes: &[String],
    ) -> Result<ImportedRecord, ImportError> {
        let name = role::parse_name(role)?;
        if !name.application().is_empty() {
            self.resolve_client(name.application())?;
        }
        // Do not merge with an existing role: the imported holders would gain whatever it grants here.
        if self.app_role_exists(role)? {
            return Err(reject("the realm already has a role with this name"));
        }
        let mut imported = ImportedRecord::default();
        let mut fields =
            RoleSettings { description: to_single_line(description, role::MAX_DESCRIPTION), ..RoleSettings::default() };
        for other in includes {
            match self.load_imported(&format!("role:{other}")) {
                Ok(_) => fields.includes.push(other.clone()),
                // A dry run does not write the roles of its earlier requests.
                Err(ImportError::Skipped(_)) if self.is_dry_run => {}
                Err(ImportError::Skipped(_)) => {
                    imported.notes.push(format!("imported without {other}, which was not imported before it"));
                }
                Err(abort) => return Err(abort),
            }
        }
        role::define(self.tx, &self.realm.key, &name, &fields, self.caller)?;
        Ok(imported)
    }

    pub(super) fn import_app_role_holder(
        &mut self,
        role: &str,
        holder_keys: HolderKeys<'_>,
    ) -> Result<ImportedRecord, ImportError> {
        self.load_imported(&format!("role:{role}"))?;
        let holder = self
            .resolve_holder(holder_keys)?
            .ok_or_else(|| reject("the role assignment specifies neither a user nor a group"))?;
        if self.has_app_role(role, holder_keys)? {
            return Ok(ImportedRecord { already_existed: true, ..ImportedRecord::default() });
        }
        role::grant(
            self.tx,
            &self.realm.key,
            &role::parse_name(role)?,
            holder,
            MembershipPeriod::PERMANENT,
            self.caller,
        )?;
        Ok(ImportedRecord::default())
    }
}
