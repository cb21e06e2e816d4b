//! Reads the settings and policies from the store's records.

use raft_store_core::{StoredRecord, View};
use woad_identity::GroupId;
use woad_identity::clients::cedar_policies::{PolicyFiles, PolicySets, PolicyVersions};
use woad_identity::protocols::oauth::exchange::policy::{ClientSelector, ExchangePolicies};
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::scope_policy::{PolicyRule, ScopePolicies, UserSelector};
use woad_identity::users::identity_source::IdentitySources;
use woad_identity::users::organisation::Organisations;

use super::facts::{Facts, SourceFacts};
use super::load::{LoadResult, scan};
use super::rule::{Condition, Rule};

impl Facts {
    pub(super) fn load_rules(&mut self, view: &View<'_>, realm: &Realm) -> LoadResult {
        self.add_group_rules(&realm.default_groups, Rule::DefaultGroup);
        self.add_group_rules(&realm.registration_groups, Rule::RegistrationGroup);
        self.add_group_rules(&realm.second_factor_groups, Rule::MfaGroup);
        self.rules.extend([
            Rule::Setting("second_factor_for", realm.second_factor_for()?.name().into()),
            Rule::Setting("registration", realm.registration()?.name().into()),
            Rule::Setting("client_registration", realm.client_registration_policy()?.name().into()),
            Rule::Setting("registration_scopes", realm.registration_scopes.clone()),
            Rule::Setting("editable_fields", realm.editable_fields.clone()),
            Rule::Setting("mail_language", realm.mail_language.clone()),
            Rule::Setting("end_grace_days", realm.end_grace_days.to_string()),
        ]);
        self.load_sources(view)?;
        self.load_policies(view)
    }

    /// Adds a rule for each group in a setting, which holds IDs or full names.
    fn add_group_rules(&mut self, setting: &str, to_rule: impl Fn(GroupId) -> Rule) {
        for entry in setting
            .split([',', '\n'])
            .filter_map(|entry| entry.rsplit('=').next())
            .map(str::trim)
            .filter(|entry| !entry.is_empty())
        {
            let by_name =
                || self.group_names.iter().find(|(_, name)| name.eq_ignore_ascii_case(entry)).map(|(id, _)| *id);
            let group = GroupId::parse(entry).ok().or_else(by_name);
            self.rules.insert(group.map_or_else(|| Rule::UnresolvedGroup(entry.to_owned()), &to_rule));
        }
    }

    fn load_sources(&mut self, view: &View<'_>) -> LoadResult {
        for StoredRecord { key, row, .. } in scan::<IdentitySources>(view)? {
            let id = key.1.to_string();
            let setting = |name| row.settings.get(name).map_or("", String::as_str);
            for name in ["group_map", "default_groups"] {
                self.add_group_rules(setting(name), |group| Rule::SourceGroup(id.clone(), group));
            }
            self.rules.extend((setting("local_passwords") == "true").then(|| Rule::LocalPasswords(id.clone())));
            self.rules.extend(row.settings.get("move_from").map(|from| Rule::MoveFrom(id.clone(), from.clone())));
            let facts = SourceFacts {
                is_enabled: setting("enabled") != "false",
                is_provider: row.kind == "oidc",
                checks_passwords: row.checks_passwords,
                confirmation_lifetime: row.login_validity_ms,
            };
            self.sources.insert(id, facts);
        }
        for StoredRecord { key, row, .. } in scan::<Organisations>(view)? {
            self.rules.extend((!row.source.is_empty()).then_some(Rule::SourceGroup(row.source, key.1)));
        }
        Ok(())
    }

    fn load_policies(&mut self, view: &View<'_>) -> LoadResult {
        for StoredRecord { key, row, .. } in scan::<ScopePolicies>(view)? {
            let fields = row.to_fields()?;
            let condition = match fields.selector {
                UserSelector::Account(id) if !self.users.contains_key(&id) => continue,
                UserSelector::Account(id) => Condition::User(id),
                UserSelector::Group(id) => Condition::Group(id),
                UserSelector::AllUsers if fields.attribute.is_some() => Condition::Attribute,
                UserSelector::AllUsers => Condition::Everybody,
            };
            let scope = fields.scopes.map(|scopes| scopes.concat());
            self.rules.insert(Rule::ScopePolicy {
                id: key.1.0,
                denies: fields.rule == PolicyRule::Deny,
                condition,
                scope,
            });
        }
        for StoredRecord { key, row, .. } in scan::<ExchangePolicies>(view)? {
            let fields = row.to_fields()?;
            let [origin, destination] = [fields.origin, fields.destination]
                .map(|selector| if let ClientSelector::ById(id) = selector { Some(id.to_string()) } else { None });
            self.rules.insert(Rule::Exchange {
                id: key.1.0,
                denies: fields.rule == PolicyRule::Deny,
                origin,
                destination,
            });
        }
        for StoredRecord { key: (realm, client), row, .. } in scan::<PolicySets>(view)? {
            let version = view.get::<PolicyVersions>(&(realm.clone(), client.clone(), row.version))?.unwrap();
            for (name, written) in version.row.files {
                let denies = name.starts_with("forbid");
                let file = view.get::<PolicyFiles>(&(realm.clone(), client.clone(), name, written))?.unwrap();
                let condition = Condition::from_cedar_comment(&file.row.text);
                self.rules.extend(condition.map(|condition| Rule::Cedar {
                    client: client.to_string(),
                    denies,
                    condition,
                }));
            }
        }
        Ok(())
    }
}
