//! The group through which imported users are required to add a second factor.

use woad_admin_api::import::MFA_GROUP;
use woad_identity::authentication::factor;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::group::{self, NewGroup};
use woad_identity::{GroupId, RecordKey as _, UserId};

use super::{ImportError, Importer};

impl Importer<'_, '_, '_> {
    /// Returns the group, after creating it and adding it to the realm's MFA rule if that is necessary.
    pub(super) fn ensure_mfa_group(&mut self) -> Result<GroupId, ImportError> {
        let existing = self.call.authorize_read(self.tx, &self.realm.key)?.group_by_full_name(MFA_GROUP)?;
        let id = if let Some(existing) = existing {
            existing.id()
        } else {
            let new = NewGroup {
                id: GroupId::from_random(self.second_id_bytes()),
                name: MFA_GROUP.to_owned(),
                description: "Users who had to add a second factor at the server that they were imported from"
                    .to_owned(),
                ..NewGroup::default()
            };
            group::create(self.tx, &self.realm.key, &new, self.caller).into_result()?.id()
        };
        let entry = id.to_string();
        let entries = self.realm.row.second_factor_groups.split(',').map(str::trim).filter(|entry| !entry.is_empty());
        let mut entries: Vec<&str> = entries.collect();
        if !entries.contains(&entry.as_str()) {
            entries.push(&entry);
            let settings = SettingsPatch { second_factor_groups: Some(entries.join(", ")), ..SettingsPatch::default() };
            let patch = RealmPatch { settings, ..RealmPatch::default() };
            self.realm = realm::update(self.tx, &self.realm.key, &patch, None, self.caller).into_result()?;
        }
        Ok(id)
    }

    /// Describes a user who should add a second factor, but whom no rule requires to, because they existed before the
    /// source asked for it.
    pub(super) fn find_mfa_problem(&self, id: UserId) -> Result<Option<String>, ImportError> {
        let access = self.call.authorize_read(self.tx, &self.realm.key)?;
        let Some(user) = access.user(id)? else { return Ok(None) };
        let uses_mfa = factor::is_required(self.tx, &self.realm.row, &user)? || !access.factors(id)?.is_empty();
        let problem = "can sign in without the second factor that the source requires them to add: add them to one of \
            the realm's --mfa-required-groups";
        Ok((!uses_mfa).then(|| problem.to_owned()))
    }
}
