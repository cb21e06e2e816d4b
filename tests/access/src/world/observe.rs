//! Asks the product for all of its access decisions.

use std::rc::Rc;
use std::sync::LazyLock;

use raft_store_core::{AbortError, StoredRecord, View};
use serde_json::Map;
use woad_authorization::policy::{DecisionClient, EvaluationRequest, PolicyEngine, PolicyResource};
use woad_identity::access::{self, Permission};
use woad_identity::authentication::factor;
use woad_identity::clients::client::{Clients, GrantType};
use woad_identity::protocols::oauth::exchange;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::{self, PreviewRequest, ScopeVerdict, VerifiedToken};
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::users::group::Groups;
use woad_identity::users::user::Users;
use woad_identity::{UserId, unchecked};

use super::{PORTAL, RealmRecord, World};
use crate::model::{Access, Decisions, PERMISSIONS, SCOPES, Subject};

/// The product's names for [`PERMISSIONS`], in the same order.
pub(super) const REALM_PERMISSIONS: [Permission; PERMISSIONS.len()] = [
    Permission::Operate,
    Permission::Administer,
    Permission::Provision,
    Permission::ManageClients,
    Permission::ReadRealm,
    Permission::ReadAudit,
];

/// Returns a client as it appears when it requests decisions with its own token, which not every client can get.
fn to_decision_client(client: &StoredRecord<Clients>) -> DecisionClient {
    static TEMPLATE: LazyLock<VerifiedToken> = LazyLock::new(|| {
        let mut world = World::new();
        let secret = world.request_client_token(PORTAL).unwrap();
        world.query(|view, realm| token::verify(view, realm, &world.keys, &secret.text)).unwrap().unwrap()
    });
    let mut token = TEMPLATE.clone();
    token.client = client.key.1.clone();
    DecisionClient::new(&token, client.clone().into()).unwrap()
}

struct Observer<'a> {
    view: &'a View<'a>,
    realm: &'a RealmRecord,
    clients: &'a [StoredRecord<Clients>],
    applications: &'a [(DecisionClient, Rc<PolicyEngine>)],
    permissions: &'a [(Permission, Access)],
    scopes: ScopeList,
}

impl World {
    pub(crate) fn observe_decisions(&mut self) -> Decisions {
        let mut clients = self.list::<Clients>();
        clients.retain(|client| client.row.active);
        let applications: Vec<_> = clients.iter().filter_map(|client| self.load_application(client)).collect();
        let realm_wide = REALM_PERMISSIONS.into_iter().zip(PERMISSIONS.map(|(name, _)| Access::Permission(name)));
        let groups = self.list::<Groups>().into_iter().map(|group| group.key.1);
        let permissions: Vec<_> =
            realm_wide.chain(groups.map(|id| (Permission::ManageGroup(id), Access::GroupManagement(id)))).collect();
        let scopes = ScopeList::parse(&SCOPES.map(|(scope, _)| scope).join(" ")).unwrap();
        let decisions = self.query(|view, realm| {
            let observer = Observer {
                view,
                realm,
                clients: &clients,
                applications: &applications,
                permissions: &permissions,
                scopes,
            };
            let mut decisions = Decisions::new();
            for user in unchecked::user::list(view, &realm.key, None, 100)? {
                decisions
                    .extend(observer.user_access(&user)?.into_iter().map(|access| (Subject::User(user.key.1), access)));
            }
            for client in &clients {
                decisions.extend(
                    observer
                        .client_access(client)?
                        .into_iter()
                        .map(|access| (Subject::Client(client.key.1.to_string()), access)),
                );
            }
            Ok(decisions)
        });
        decisions.unwrap()
    }

    fn load_application(&mut self, client: &StoredRecord<Clients>) -> Option<(DecisionClient, Rc<PolicyEngine>)> {
        let (id, application) = (client.key.1.to_string(), to_decision_client(client));
        let revision = self.read(|view| application.policy_revision(view))?;
        if self.engines.get(&id).is_none_or(|(compiled, _)| *compiled != revision) {
            let (_, files) = self.read(|view| application.load_policy_files(view))?;
            self.engines.insert(id.clone(), (revision, Rc::new(files.compile().unwrap())));
        }
        Some((application, self.engines[&id].1.clone()))
    }
}

impl Observer<'_> {
    fn granted_scopes(&self, client: &StoredRecord<Clients>, user: Option<UserId>) -> Result<Vec<Access>, AbortError> {
        let grant_type = if user.is_some() { GrantType::AuthorizationCode } else { GrantType::ClientCredentials };
        let request = PreviewRequest { client, user, grant_type, scopes: Some(&self.scopes), expires_in: None };
        let mut verdicts = token::explain(self.view, self.realm, &request)?.scopes;
        verdicts.retain(|entry| matches!(entry.verdict, ScopeVerdict::Granted(_)));
        let granted = SCOPES.iter().filter(|(scope, _)| verdicts.iter().any(|entry| entry.scope.as_str() == *scope));
        Ok(granted.map(|(scope, _)| Access::Scope(scope)).collect())
    }

    fn user_access(&self, user: &StoredRecord<Users>) -> Result<Vec<Access>, AbortError> {
        let (view, (realm, id)) = (self.view, &user.key);
        let resource = PolicyResource { kind: "Page".into(), id: "home".into(), properties: Map::new() };
        let request = EvaluationRequest { action: "read".into(), resource, context: Map::new() };
        let mut access = Vec::new();
        for (application, engine) in self.applications {
            let decision = application.decide(view, engine, &id.to_string(), &request)?;
            access.extend(decision.is_ok().then(|| Access::Permit(application.key().1.to_string())));
        }
        if !unchecked::user::can_act(view, user)? {
            return Ok(access);
        }
        access.push(Access::ActiveAccount);
        for client in self.clients {
            let decision = access::check_client_access(view, client, &[], access::AccessSubject::User(*id))?;
            access.extend(decision.is_ok().then(|| Access::SignIn(client.key.1.to_string())));
        }
        access.extend((!factor::is_required(view, &self.realm.row, user)?).then_some(Access::ExemptionFromMfa));
        access.extend(
            unchecked::group::effective_groups(view, realm, *id)?.iter().map(|group| Access::Membership(group.id)),
        );
        access.extend(
            CatalogueCache::new(view, realm)
                .effective_roles(*id, &|_| true)?
                .into_iter()
                .map(|held| Access::AppRole(held.role)),
        );
        // An inviter has the permissions of the user's session, without needing one.
        let permissions: Vec<Permission> = self.permissions.iter().map(|(permission, _)| *permission).collect();
        let verdicts = access::check_permissions(view, realm, &unchecked::inviter_caller(realm, *id), &permissions)?;
        access.extend(
            self.permissions
                .iter()
                .zip(verdicts)
                .filter(|(_, is_held)| *is_held)
                .map(|((_, access), _)| access.clone()),
        );
        let portal = self.clients.iter().find(|client| client.key.1.as_str() == PORTAL).unwrap();
        access.extend(self.granted_scopes(portal, Some(*id))?);
        Ok(access)
    }

    fn client_access(&self, client: &StoredRecord<Clients>) -> Result<Vec<Access>, AbortError> {
        let mut access = if client.row.can_act_for_itself() { self.granted_scopes(client, None)? } else { Vec::new() };
        for origin in self.clients.iter().filter(|origin| origin.key != client.key) {
            let decision = exchange::explain(self.view, self.realm, origin, client, &ScopeList::default())?;
            access.extend(decision.is_ok().then(|| Access::TokenExchange(origin.key.1.to_string())));
        }
        Ok(access)
    }
}
