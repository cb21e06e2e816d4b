//! A copy for tests: its records identify nobody, and open nothing.
//!
//! [`Scrub`] walks the records that stay, and [`scrub`] rewrites them, a transaction for each step. Numbers, ids, group names
//! and who is in which group stay. Each new record is made from nothing and takes over what is listed here, so that a
//! field that is added to a record later is left out until somebody has thought about it.
//!
//! The state is then copied, and only what [`Stays`](super::Stays) lets through goes along. Keys and secrets that a realm can't do without
//! are made anew in the copy by [`renew`](super::renew).

use std::collections::VecDeque;

use raft_store_core::{Abort, Read, Tx, View};

use super::walk::Walk;
use crate::client::{Client, Clients};
use crate::group::{Group, Groups};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::policy::{PolicyId, ScopePolicies, ScopePolicy};
use crate::realm::{Realm, Realms};
use crate::text::fold;
use crate::user::{Email, Label, Name, Status, User, Users};

/// What a new user name begins with. A number follows.
pub const LOGIN: &str = "person-";
/// The domain of all new addresses: nobody can have it (RFC 2606 §2).
const DOMAIN: &str = "example.invalid";
/// Mutations of a transaction at most, of the 512 that it may make.
const MOST_MUTATIONS: usize = 400;

/// Records that one transaction rewrites.
#[derive(Clone, Debug)]
pub enum ScrubStep {
    /// People who are called like somebody's new name, which they have to give up first.
    Names(Vec<(RealmId, UserId)>),
    /// People, and the number that each gets.
    People(Vec<((RealmId, UserId), u64)>),
    /// Groups.
    Groups(Vec<(RealmId, GroupId)>),
    /// Clients, and the number that each gets.
    Clients(Vec<((RealmId, ClientId), u64)>),
    /// Scope policies.
    Policies(Vec<(RealmId, PolicyId)>),
    /// Realms.
    Realms(Vec<RealmId>),
}

/// How many records were rewritten.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Scrubbed {
    /// People.
    pub people: u64,
    /// Groups.
    pub groups: u64,
    /// Clients.
    pub clients: u64,
}

/// Finds what is to be rewritten.
pub struct Scrub<'a> {
    view: &'a View<'a>,
    steps: VecDeque<ScrubStep>,
    names: Walk<Users>,
    people: Walk<Users>,
    groups: Walk<Groups>,
    clients: Walk<Clients>,
    policies: Walk<ScopePolicies>,
    realms: Walk<Realms>,
    /// The last person's realm and number: numbers begin anew in each realm.
    last: Option<(RealmId, u64)>,
    found: Scrubbed,
}

impl<'a> Scrub<'a> {
    /// Of this state.
    #[must_use]
    pub const fn new(view: &'a View<'a>) -> Self {
        Self {
            view,
            steps: VecDeque::new(),
            names: Walk::new(),
            people: Walk::new(),
            groups: Walk::new(),
            clients: Walk::new(),
            policies: Walk::new(),
            realms: Walk::new(),
            last: None,
            found: Scrubbed { people: 0, groups: 0, clients: 0 },
        }
    }

    /// How many were found up to now.
    #[must_use]
    pub const fn found(&self) -> Scrubbed {
        self.found
    }

    /// The next transaction for [`scrub`]; `None`: that was all.
    ///
    /// # Errors
    /// When storage fails.
    pub fn next_step(&mut self) -> Result<Option<ScrubStep>, Abort> {
        while self.steps.is_empty() {
            if !self.look_further()? {
                return Ok(None);
            }
        }
        Ok(self.steps.pop_front())
    }

    /// Reads the next rows of the first table that has any left; `false` after the last.
    fn look_further(&mut self) -> Result<bool, Abort> {
        if let Some(people) = self.names.next(self.view)? {
            let taken = people.into_iter().filter(|one| fold::user_name(&one.row.user_name).starts_with(LOGIN));
            self.push(taken.map(|one| (cost(&one.row), one.key)), ScrubStep::Names);
        } else if let Some(people) = self.people.next(self.view)? {
            self.found.people += people.len() as u64;
            let numbered: Vec<_> = people
                .into_iter()
                .map(|one| {
                    let before = self.last.take().filter(|(realm, _)| *realm == one.key.0).map_or(0, |(_, last)| last);
                    self.last = Some((one.key.0.clone(), before + 1));
                    (cost(&one.row), (one.key, before + 1))
                })
                .collect();
            self.push(numbered, ScrubStep::People);
        } else if let Some(groups) = self.groups.next(self.view)? {
            self.found.groups += groups.len() as u64;
            self.push(groups.into_iter().map(|one| (6, one.key)), ScrubStep::Groups);
        } else if let Some(clients) = self.clients.next(self.view)? {
            let first = self.found.clients + 1;
            self.found.clients += clients.len() as u64;
            self.push((first..).zip(clients).map(|(number, one)| (1, (one.key, number))), ScrubStep::Clients);
        } else if let Some(policies) = self.policies.next(self.view)? {
            self.push(policies.into_iter().map(|one| (2, one.key)), ScrubStep::Policies);
        } else if let Some(realms) = self.realms.next(self.view)? {
            self.push(realms.into_iter().map(|one| (4 + 2 * one.row.hosts.len(), one.key)), ScrubStep::Realms);
        } else {
            return Ok(false);
        }
        Ok(true)
    }

    /// Divides records into steps by what each costs.
    fn push<T>(&mut self, records: impl IntoIterator<Item = (usize, T)>, step: fn(Vec<T>) -> ScrubStep) {
        let (mut some, mut mutations) = (Vec::new(), 0);
        for (cost, record) in records {
            if mutations + cost > MOST_MUTATIONS && !some.is_empty() {
                self.steps.push_back(step(std::mem::take(&mut some)));
                mutations = 0;
            }
            mutations += cost;
            some.push(record);
        }
        if !some.is_empty() {
            self.steps.push_back(step(some));
        }
    }
}

/// Mutations that rewriting a person makes at most: the record, two entries of names, the set of administrators, an entry
/// and a set for each address before and after, and an entry for each identity.
fn cost(row: &User) -> usize {
    8 + 2 * row.emails.len() + row.certificates.len() + row.ssh_keys.len() + row.linked.len()
}

/// Rewrites the records of a step. Writes no audit event: it would name them.
///
/// # Errors
/// When storage fails.
pub fn scrub(tx: &mut Tx<'_>, step: &ScrubStep) -> Result<(), Abort> {
    let taken = |_| Abort::corrupt("a new name is taken");
    match step {
        ScrubStep::Names(people) => {
            for key in people {
                if let Some(stored) = tx.get::<Users>(key)? {
                    let row = User { user_name: String::new(), ..stored.row };
                    tx.put::<Users>(key.clone(), row)?.map_err(taken)?;
                }
            }
        }
        ScrubStep::People(people) => {
            for (key, number) in people {
                if let Some(stored) = tx.get::<Users>(key)? {
                    tx.put::<Users>(key.clone(), person(&stored.row, *number)?)?.map_err(taken)?;
                }
            }
        }
        ScrubStep::Groups(groups) => {
            for key in groups {
                if let Some(stored) = tx.get::<Groups>(key)? {
                    tx.put::<Groups>(key.clone(), group(stored.row))?.map_err(taken)?;
                }
            }
        }
        ScrubStep::Clients(clients) => {
            for (key, number) in clients {
                if let Some(stored) = tx.get::<Clients>(key)? {
                    tx.put::<Clients>(key.clone(), client(stored.row, *number))?.map_err(taken)?;
                }
            }
        }
        ScrubStep::Policies(policies) => {
            for key in policies {
                if let Some(stored) = tx.get::<ScopePolicies>(key)? {
                    let row = ScopePolicy { description: String::new(), ..stored.row };
                    tx.put::<ScopePolicies>(key.clone(), row)?.map_err(taken)?;
                }
            }
        }
        ScrubStep::Realms(realms) => {
            for key in realms {
                if let Some(stored) = tx.get::<Realms>(key)? {
                    // The address of a help desk is often somebody's own.
                    let row = Realm { support_mail: String::new(), support_url: String::new(), ..stored.row };
                    // Nobody in the copy has a second factor, or gets the mail for their first one.
                    let row = Realm {
                        second_factor_for: 0,
                        second_factor_groups: String::new(),
                        passwords_for_administrators_only: false,
                        ..row
                    };
                    tx.put::<Realms>(key.clone(), row)?.map_err(taken)?;
                }
            }
        }
    }
    Ok(())
}

fn person(old: &User, number: u64) -> Result<User, Abort> {
    let stays = User {
        status: old.status,
        end_time_ms: old.end_time_ms,
        administrator: old.administrator,
        reader: old.reader,
        service_account: old.service_account,
        aup_signed_ms: old.aup_signed_ms,
        created_ms: old.created_ms,
        modified_ms: old.modified_ms,
        status_changed_ms: old.status_changed_ms,
        ..User::default()
    };
    // What is left of a deleted person has no name.
    if old.status()? == Status::Deleting {
        return Ok(stays);
    }
    let login = format!("{LOGIN}{number}");
    let email = |old: &Email| Email {
        value: format!("{login}@{DOMAIN}"),
        primary: true,
        verified: old.verified,
        provenance: old.provenance,
        ..Email::default()
    };
    Ok(User {
        emails: old.primary_email().map(email).into_iter().collect(),
        name: Some(Name { given: "Person".to_owned(), family: number.to_string(), ..Name::default() }),
        user_name: login,
        ..stays
    })
}

fn group(old: Group) -> Group {
    // Which labels a group has decides what tokens carry; what they say may be about people.
    let label = |old: Label| Label { value: String::new(), ..old };
    Group {
        name: old.name,
        parent: old.parent,
        labels: old.labels.into_iter().map(label).collect(),
        created_ms: old.created_ms,
        modified_ms: old.modified_ms,
        ..Group::default()
    }
}

fn client(old: Client, number: u64) -> Client {
    // Where a client lives that somebody registered for themselves often tells who that is.
    let is_own = old.dynamically_registered;
    let addresses = |uris: Vec<String>| if is_own { Vec::new() } else { uris };
    Client {
        client_name: format!("Client {number}"),
        redirect_uris: addresses(old.redirect_uris),
        post_logout_redirect_uris: addresses(old.post_logout_redirect_uris),
        grant_types: old.grant_types,
        response_types: old.response_types,
        token_endpoint_auth_method: old.token_endpoint_auth_method,
        scope: old.scope,
        access_token_validity_seconds: old.access_token_validity_seconds,
        refresh_token_validity_seconds: old.refresh_token_validity_seconds,
        id_token_validity_seconds: old.id_token_validity_seconds,
        device_code_validity_seconds: old.device_code_validity_seconds,
        default_max_age: old.default_max_age,
        reuse_refresh_token: old.reuse_refresh_token,
        allow_introspection: old.allow_introspection,
        clear_access_tokens_on_refresh: old.clear_access_tokens_on_refresh,
        require_auth_time: old.require_auth_time,
        code_challenge_method: old.code_challenge_method,
        dynamically_registered: old.dynamically_registered,
        created_ms: old.created_ms,
        active: old.active,
        status_changed_ms: old.status_changed_ms,
        up_scoping_enabled: old.up_scoping_enabled,
        introspect_own_audience_only: old.introspect_own_audience_only,
        rfc9068_access_tokens: old.rfc9068_access_tokens,
        approved_for_everybody: old.approved_for_everybody,
        require_second_factor: old.require_second_factor,
        require_pushed_authorization_requests: old.require_pushed_authorization_requests,
        require_signed_request_object: old.require_signed_request_object,
        dpop_bound_access_tokens: old.dpop_bound_access_tokens,
        tls_client_certificate_bound_access_tokens: old.tls_client_certificate_bound_access_tokens,
        pairwise_sector: if old.pairwise_sector.is_empty() { String::new() } else { "sector.invalid".to_owned() },
        requests_per_minute: old.requests_per_minute,
        id_token_signed_response_alg: old.id_token_signed_response_alg,
        userinfo_signed_response_alg: old.userinfo_signed_response_alg,
        status_changed_revision: old.status_changed_revision,
        ..Client::default()
    }
}
