//! Imports realm-wide records: keys, scopes, the acceptable use policy, identity sources and policies.

use woad_admin_api::Secret;
use woad_admin_api::aup::SetAupRequest;
use woad_admin_api::exchange::ExchangePolicy;
use woad_admin_api::identity_source::SourceSettingValues;
use woad_admin_api::scope::RealmScope;
use woad_admin_api::scope_policy::ScopePolicyRequest;
use woad_identity::lifecycle::{aup, import};
use woad_identity::protocols::oauth::exchange::policy as exchange;
use woad_identity::tokens::keys::{self, GeneratedKey};
use woad_identity::tokens::realm_scope::{self, NewRealmScope};
use woad_identity::tokens::scope::system::{SYSTEM_SCOPES, ScopePrivilege};
use woad_identity::tokens::scope_policy::{self, PolicyFields};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::{RecordKey as _, SourceId, text};
use zeroize::Zeroizing;

use super::{ImportError, ImportedRecord, Importer, decode_base64, reject};

/// Maximum length of a scope's description, in characters.
const MAX_DESCRIPTION_CHARS: usize = 256;

impl Importer<'_, '_, '_> {
    fn import_keys(&mut self, generated: &[GeneratedKey], should_sign: bool) -> Result<ImportedRecord, ImportError> {
        let signing_kid = generated.first().map(|key| key.kid.clone()).filter(|_| should_sign);
        match keys::import(self.tx, &self.realm.key, generated, signing_kid.as_ref(), self.caller)?.into_inner() {
            Err(keys::AddKeyError::AlreadyExists(_)) => {
                Ok(ImportedRecord { already_existed: true, ..ImportedRecord::default() })
            }
            imported => imported.map(|()| ImportedRecord::default()).map_err(reject),
        }
    }

    pub(super) fn import_keystore(
        &mut self,
        keystore: &Secret,
        should_sign: bool,
    ) -> Result<ImportedRecord, ImportError> {
        self.import_keys(&keys::read_keystore(&keystore.0).map_err(reject)?, should_sign)
    }

    pub(super) fn import_private_key(
        &mut self,
        kid: &str,
        der: &Secret,
        should_sign: bool,
    ) -> Result<ImportedRecord, ImportError> {
        self.import_keys(
            &[keys::read_private_key(kid, &Zeroizing::new(decode_base64(&der.0)?)).map_err(reject)?],
            should_sign,
        )
    }

    /// Imports a scope. The source's values take precedence, but a privileged scope stays restricted.
    pub(super) fn import_scope(&mut self, scope: &RealmScope) -> Result<ImportedRecord, ImportError> {
        let system_scope = SYSTEM_SCOPES.iter().find(|system_scope| system_scope.value == scope.scope);
        if system_scope.is_some_and(|system_scope| system_scope.restricted)
            || ScopePrivilege::from_scope(&scope.scope) != ScopePrivilege::None
        {
            let notes =
                Vec::from_iter((!scope.restricted).then(|| "stays restricted: it grants privileges".to_owned()));
            return Ok(ImportedRecord { already_existed: true, notes, ..ImportedRecord::default() });
        }
        let new = NewRealmScope {
            value: scope.scope.clone(),
            // The web pages have their own translated descriptions for system scopes.
            description: if system_scope.is_some() {
                String::new()
            } else {
                text::to_single_line(&scope.description, MAX_DESCRIPTION_CHARS)
            },
            restricted: scope.restricted,
            default: scope.default && !scope.restricted,
            path: scope.path,
        };
        match realm_scope::upsert(self.tx, &self.realm.key, &new, self.caller)?.into_inner() {
            // Group scopes are built into every realm.
            Err(_) if scope.scope.starts_with("wlcg.groups") && !scope.restricted => {
                Ok(ImportedRecord { already_existed: true, ..ImportedRecord::default() })
            }
            described => {
                let notes = Vec::from_iter(self.suggest_path_scope(&scope.scope));
                described.map(|()| ImportedRecord { notes, ..ImportedRecord::default() }).map_err(reject)
            }
        }
    }

    /// Returns a note for a scope that has a path, but is not one of the realm's path scopes. INDIGO IAM keeps that
    /// fact in its configuration, not in its database.
    fn suggest_path_scope(&self, scope: &str) -> Option<String> {
        let (name, path) = scope.split_once(":/")?;
        let is_known = name.starts_with("storage.") || self.realm.row.path_scopes.iter().any(|known| known == name);
        (!is_known && !path.starts_with('/')).then(|| {
            format!(
                "does not include the paths below it; if the old server's scope.matchers lists it, run woadctl scope \
                 create {} {name} --path --restricted",
                self.realm.key
            )
        })
    }

    pub(super) fn import_aup(&mut self, input: &SetAupRequest, since_ms: u64) -> Result<ImportedRecord, ImportError> {
        if aup::get(self.tx, &self.realm.key)?.is_some() {
            return Err(reject("the realm already has an acceptable use policy"));
        }
        let patch = crate::aup::build_patch(input)?;
        ImportedRecord::from_create_result(
            import::aup(self.tx, &self.realm.key, &patch, since_ms, self.caller).into_result(),
        )
    }

    pub(super) fn import_identity_source(
        &mut self,
        id: &str,
        preset: &str,
        settings: &SourceSettingValues,
    ) -> Result<ImportedRecord, ImportError> {
        let id = SourceId::parse(id).map_err(reject)?;
        let change = crate::identity_sources::build_change(Some(preset), settings, None);
        ImportedRecord::from_create_result(
            woad_identity_sources::save(self.tx, &self.realm.key, &id, &change, self.caller).into_result(),
        )
    }

    pub(super) fn remove_permit_all_policy(&mut self) -> Result<ImportedRecord, ImportError> {
        for stored in self.call.authorize_read(self.tx, &self.realm.key)?.policies()? {
            let fields =
                PolicyFields { description: PolicyFields::permit_all().description, ..stored.row.to_fields()? };
            if fields == PolicyFields::permit_all() {
                scope_policy::delete(self.tx, &self.realm.key, stored.id(), None, self.caller).into_result()?;
                break;
            }
        }
        Ok(ImportedRecord::default())
    }

    pub(super) fn import_scope_policy(&mut self, input: &ScopePolicyRequest) -> Result<ImportedRecord, ImportError> {
        let user = input.user.as_deref().map(|key| self.resolve_user(key)).transpose()?.map(|id| id.to_string());
        let group = input.group.as_deref().map(|key| self.resolve_group(key)).transpose()?.map(|id| id.to_string());
        let fields = crate::scope_policies::parse_fields(
            &ScopePolicyRequest { user, group, ..input.clone() },
            self.call.authorize_read(self.tx, &self.realm.key)?,
        )?;
        ImportedRecord::from_create_result(
            scope_policy::create(self.tx, &self.realm.key, &fields, self.caller).into_result(),
        )
    }

    pub(super) fn import_exchange_policy(&mut self, input: &ExchangePolicy) -> Result<ImportedRecord, ImportError> {
        for client in input.from.iter().chain(&input.to) {
            self.resolve_client(client)?;
        }
        let fields = crate::exchange_policies::parse_fields(input)?;
        ImportedRecord::from_create_result(
            exchange::create(self.tx, &self.realm.key, &fields, self.caller).into_result(),
        )
    }
}
