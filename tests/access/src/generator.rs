//! Generates random steps that fit the realm's current state.
//!
//! Most faults need several steps about the same objects. So a step often reuses the previous arguments, and each
//! seed favours a few objects, operations and areas of the product.

use std::collections::{BTreeMap, VecDeque};

use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use woad_identity::users::admin_role::Role;

use crate::model::{Facts, Rule};
use crate::operations::{self, AREAS, Operation, Performer};
use crate::script::{Actor, Script, Step, placeholder};
use crate::world::{CLI_CLIENT, PORTAL};

// The pools are small, so that renames and re-creations collide.
const USER_NAMES: &[&str] = &["ada", "olaf", "hal", "cleo", "max", "mira", "bob", "zoe", "nina", "una"];
const UPSTREAM_LOGINS: [&str; 4] = ["nina", "una", "mira", "hal"];
const GROUP_NAMES: &[&str] = &["cms", "ops", "guests", "staff", "lab", "Guests"];
const CLIENT_IDS: &[&str] = &["wiki", "poll", "batch"];
const ROLE_NAMES: &[&str] = &["editor", "owner", "admin"];

/// The checks that end every sequence. Self-service runs last, so that it covers restored accounts.
const ENDING: &str = "operator: copy the realm\noperator: restore the backup\noperator: check self-service";

/// The probability that an argument repeats the last one of its kind.
const REUSE_PROBABILITY: f64 = 0.4;
/// The probability that any other argument is the seed's favourite of its kind.
const FAVOURITE_PROBABILITY: f64 = 0.5;
/// The probability that a successful operation is followed by one of the next [`FOLLOW_UP_RANGE`] in its area.
const FOLLOW_UP_PROBABILITY: f64 = 0.5;
const FOLLOW_UP_RANGE: usize = 3;
/// The number of actors and arguments that are tried for an operation, in search of some that the product accepts.
const MAX_CANDIDATES: usize = 6;

/// The way in which the actor of an administrative operation is chosen.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Casting {
    Operator,
    /// A user who has just the role that the operation needs.
    Intended,
    /// Any user, token or client.
    Anyone,
}

const CASTINGS: [(Casting, u32); 3] = [(Casting::Operator, 2), (Casting::Intended, 5), (Casting::Anyone, 3)];

pub(crate) struct Generator {
    random: Xoshiro256PlusPlus,
    /// The remaining steps; `None` stands for a random one.
    plan: VecDeque<Option<Step>>,
    /// Every operation, as its area and its position there, with its weight for this seed.
    weights: Vec<((usize, usize), u32)>,
    previous: Option<(usize, usize)>,
    recent_arguments: BTreeMap<&'static str, String>,
    favourites: BTreeMap<&'static str, String>,
}

impl Generator {
    pub(crate) fn new(seed: u64, steps: usize) -> Self {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let fixed = |text: &str| text.parse::<Script>().unwrap().0.into_iter().map(Some);
        let backup_step = random.random_range(0..=steps);
        let plan = fixed(include_str!("setup.txt"))
            .chain(vec![None; backup_step])
            .chain(fixed("operator: create a backup"))
            .chain(vec![None; steps - backup_step])
            .chain(fixed(ENDING))
            .collect();
        let mut weights = Vec::new();
        for (area, operations) in AREAS.iter().enumerate() {
            let emphasis = *[1, 4, 4, 20].choose(&mut random).unwrap();
            weights.extend(operations.iter().enumerate().map(|(index, operation)| {
                ((area, index), (emphasis + if random.random_bool(0.05) { 60 } else { 0 }) * operation.weight)
            }));
        }
        let pools: [(_, &[&str]); 4] = [
            ("user", &["mira", "mira", "nina", "nina", "una", "max", "hal", "olaf", "cleo"]),
            ("group", &["cms", "ops", "guests", "staff"]),
            ("client", &["wiki", "poll"]),
            ("role", &["wiki/editor", "wiki/owner", "wiki/admin"]),
        ];
        let favourites = pools.map(|(kind, pool)| (kind, (*pool.choose(&mut random).unwrap()).to_owned())).into();
        Self { random, plan, weights, previous: None, recent_arguments: BTreeMap::new(), favourites }
    }

    /// Returns the next step, or `None` at the end of the sequence. `has_effect` tries a candidate on a copy of the
    /// realm.
    pub(crate) fn next_step(&mut self, facts: &Facts, mut has_effect: impl FnMut(&Step) -> bool) -> Option<Step> {
        if let Some(step) = self.plan.pop_front()? {
            return Some(step);
        }
        let operation = self.choose_operation();
        let casting = CASTINGS.choose_weighted(&mut self.random, |(_, weight)| *weight).unwrap().0;
        let recent = self.recent_arguments.clone();
        let mut step = None;
        for _ in 0..MAX_CANDIDATES {
            let mut arguments = Vec::new();
            for kind in operation.template.split(' ').filter_map(placeholder) {
                arguments.push(self.choose_argument(facts, kind, &arguments));
            }
            let candidate = step.insert(Step {
                actor: self.choose_actor(facts, operation.performer, casting),
                operation,
                arguments,
            });
            if matches!(operation.performer, Performer::OnlyOperator | Performer::Clock) || has_effect(candidate) {
                return step;
            }
            self.recent_arguments.clone_from(&recent);
        }
        self.previous = None;
        step
    }

    fn choose_operation(&mut self) -> &'static Operation {
        let followed = self.previous.take().filter(|_| self.random.random_bool(FOLLOW_UP_PROBABILITY));
        let is_candidate = |(area, index): (usize, usize)| {
            followed.is_none_or(|(last_area, last)| {
                area == last_area && (last + 1..=last + FOLLOW_UP_RANGE).contains(&index)
            })
        };
        let weight = |&(position, weight): &_| if is_candidate(position) { weight } else { 0 };
        let Ok(&((area, index), _)) = self.weights.choose_weighted(&mut self.random, weight) else {
            return self.choose_operation();
        };
        self.previous = Some((area, index));
        &AREAS[area][index]
    }

    /// Chooses one of the candidates, preferring the last choice of this kind and the favourite.
    fn choose_name(&mut self, kind: &'static str, candidates: &[String]) -> Option<String> {
        let recent = self.recent_arguments.get(kind).filter(|name| candidates.contains(name));
        let favourite = self.favourites.get(kind).filter(|name| candidates.contains(name));
        let name = recent
            .filter(|_| self.random.random_bool(REUSE_PROBABILITY))
            .or_else(|| favourite.filter(|_| self.random.random_bool(FAVOURITE_PROBABILITY)))
            .or_else(|| candidates.choose(&mut self.random))?
            .clone();
        self.recent_arguments.insert(kind, name.clone());
        Some(name)
    }

    fn choose_argument(&mut self, facts: &Facts, placeholder: &'static str, earlier: &[String]) -> String {
        if let Some(choices) = operations::choices(placeholder) {
            return (*choices.choose(&mut self.random).unwrap()).to_owned();
        }
        let kind = match placeholder {
            "holder" => *["user", "group"].choose(&mut self.random).unwrap(),
            "login" => return self.choose_name("user", &UPSTREAM_LOGINS.map(str::to_owned)).unwrap(),
            "any-client" if self.random.random_bool(0.3) => return PORTAL.to_owned(),
            other => other.trim_start_matches("new-").trim_start_matches("any-"),
        };
        let (mut existing, pool) = list_names(facts, kind);
        if placeholder.starts_with("new-") {
            existing =
                pool.iter().filter(|name| !existing.contains(name) || self.random.random_bool(0.1)).cloned().collect();
        }
        existing.retain(|name| !earlier.contains(name));
        self.choose_name(kind, &existing).or_else(|| self.choose_name(kind, &pool)).unwrap()
    }

    fn choose_actor(&mut self, facts: &Facts, performer: Performer, casting: Casting) -> Actor {
        let needed: fn(&Role) -> bool = match performer {
            Performer::OnlyOperator => return Actor::Operator,
            Performer::Clock => return Actor::Clock,
            Performer::Visitor => return Actor::Visitor,
            Performer::Source => {
                return Actor::Source(self.choose_name("source", &["dir".into(), "uni".into()]).unwrap());
            }
            Performer::ScimClient => return Actor::Source("hr".into()),
            Performer::Member | Performer::Browser => return Actor::User(self.choose_argument(facts, "user", &[])),
            _ if casting == Casting::Anyone => return self.choose_any_actor(facts),
            Performer::ClientOwner => {
                let client = self.recent_arguments.get("client").and_then(|id| facts.clients.get(id));
                let owner = client.and_then(|client| facts.user_names.get(client.owners.first()?));
                return owner.cloned().map_or_else(|| self.choose_any_actor(facts), Actor::User);
            }
            Performer::Operator => return Actor::Operator,
            _ if casting == Casting::Operator => return Actor::Operator,
            Performer::Administrator => |role| *role == Role::Administrator,
            Performer::UserAdministrator => |role| *role == Role::UserAdministrator,
            Performer::ClientAdministrator => |role| *role == Role::ClientAdministrator,
            Performer::GroupManager => |role| matches!(role, Role::Manager(_) | Role::UserAdministrator),
        };
        let holders = facts
            .user_names
            .iter()
            .filter(|(id, _)| facts.is_active(**id) && facts.admin_roles(**id).iter().any(needed));
        let names: Vec<&String> = holders.map(|(_, name)| name).collect();
        names.choose(&mut self.random).map_or(Actor::Operator, |name| Actor::User((*name).clone()))
    }

    fn choose_any_actor(&mut self, facts: &Facts) -> Actor {
        match self.random.random_range(0..10) {
            0 => Actor::Client(self.choose_argument(facts, "client", &[])),
            1 => Actor::UserToken(self.choose_argument(facts, "user", &[])),
            2 => Actor::CliLogin(self.choose_argument(facts, "user", &[])),
            _ => Actor::User(self.choose_argument(facts, "user", &[])),
        }
    }
}

/// Returns the names of the existing objects of a kind, and the pool from which new ones are named.
fn list_names(facts: &Facts, kind: &str) -> (Vec<String>, Vec<String>) {
    let to_strings = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    match kind {
        "user" => (facts.user_names.values().cloned().collect(), to_strings(USER_NAMES)),
        "group" => (facts.groups.keys().map(|id| facts.short_group_name(*id)).collect(), to_strings(GROUP_NAMES)),
        "client" => (
            facts
                .clients
                .keys()
                .filter(|id| *id != PORTAL && *id != CLI_CLIENT && !id.starts_with("https://"))
                .cloned()
                .collect(),
            to_strings(CLIENT_IDS),
        ),
        "source" => (facts.sources.keys().cloned().collect(), to_strings(&["dir", "uni", "hr"])),

        "role" => {
            let defined = facts
                .rules
                .iter()
                .filter_map(|rule| if let Rule::AppRole(role) = rule { Some(role.to_string()) } else { None });
            let pool =
                CLIENT_IDS.iter().flat_map(|client| ROLE_NAMES.iter().map(move |name| format!("{client}/{name}")));
            (defined.collect(), pool.collect())
        }
        _ => unreachable!("a template has the unknown placeholder <{kind}>"),
    }
}
