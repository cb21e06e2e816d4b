//! Tests that a token, an attribute certificate and the member lists report the same groups for a user at the same
//! time.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::tests::{VoScene, name};
use super::*;
use crate::group::{self, Span};
use crate::testing::{START, root, vo as realm};
use crate::token::Profile;
use crate::token::scene::{gid, uid};
use crate::user::{self, Provenance};

const PEOPLE: u8 = 3;
const GROUPS: u8 = 10;

/// A group under one of the earlier groups (0 means the VO's root group), with its labels.
type NewGroup = (u8, bool, bool);

#[derive(Clone, Debug)]
enum Act {
    Join { user: u8, group: u8, span: Option<(u64, u64)> },
    Leave { user: u8, group: u8 },
    Suspend { user: u8, active: bool },
    Pass { seconds: u64 },
}

fn act() -> impl Strategy<Value = Act> {
    let (user, group) = (1..=PEOPLE, 0..=GROUPS);
    let span = proptest::option::weighted(0.4, (0..20_u64, 1..40_u64));
    prop_oneof![
        6 => (user.clone(), group.clone(), span).prop_map(|(user, group, span)| Act::Join { user, group, span }),
        2 => (user.clone(), group).prop_map(|(user, group)| Act::Leave { user, group }),
        1 => (user, any::<bool>()).prop_map(|(user, active)| Act::Suspend { user, active }),
        2 => (1..15_u64).prop_map(|seconds| Act::Pass { seconds }),
    ]
}

/// Returns the number of a group in the fixture, where 1 is the VO's root group.
const fn place(group: u8) -> u8 {
    if group == 0 { 1 } else { 100 + group }
}

fn perform(scene: &VoScene, clock: &mut u64, act: &Act) {
    match *act {
        Act::Join { user, group, span } => {
            let at = |seconds| START.0 + (*clock + seconds) * 1000;
            let span = span.map(|(from, lasts)| Span { starts_ms: at(from), ends_ms: at(from + lasts) });
            let by = Provenance::Administrator;
            // A membership that could never be in effect is rejected.
            let _ =
                scene.decided(|tx| group::add_member(tx, &realm(), uid(user), gid(place(group)), span, by, &root()));
        }
        Act::Leave { user, group } => scene.leave(user, place(group)),
        Act::Suspend { user, active } => {
            scene.decided(|tx| user::set_status(tx, &realm(), uid(user), active, &root())).unwrap();
        }
        Act::Pass { seconds } => {
            scene.pass(seconds);
            *clock += seconds;
        }
    }
}

/// Returns the groups that a token can contain: those included by default, and those that must be requested.
fn of_token(scene: &VoScene, user: u8) -> Option<(BTreeSet<String>, BTreeSet<String>)> {
    let groups = |scopes: &str| {
        let told = scene.explain("app", user, scopes);
        told.outcome.is_ok().then(|| told.groups.into_iter().collect::<BTreeSet<_>>())
    };
    let by_name = (0..=GROUPS).map(|group| {
        let name = scene.store.look(|view| group::full_name(view, &realm(), gid(place(group)))).unwrap().unwrap();
        format!(" wlcg.groups:/{name}")
    });
    let (plain, all) = (groups("openid wlcg.groups")?, groups(&format!("openid{}", by_name.collect::<String>()))?);
    Some((plain.clone(), all.difference(&plain).cloned().collect()))
}

/// Returns the same two sets from an attribute certificate, with roles under the names of their groups.
fn of_certificate(scene: &VoScene, user: u8) -> Option<(BTreeSet<String>, BTreeSet<String>)> {
    let subject = format!("CN=Person {user}");
    let told = |all| {
        let told = scene.ask(&subject, &Asked { all, ..Asked::default() });
        let told = match told {
            Ok(told) => told.fqans,
            Err(Refused::Suspended { .. }) => return None,
            Err(_) => Vec::new(),
        };
        let named = told.iter().map(|fqan| format!("/{}", Fqan::parse(fqan).unwrap().full_name().unwrap()));
        Some(named.collect::<BTreeSet<_>>())
    };
    let (plain, all) = (told(false)?, told(true)?);
    Some((plain.clone(), all.difference(&plain).cloned().collect()))
}

fn check(scene: &VoScene, roles: &BTreeSet<String>) {
    for user in 1..=PEOPLE {
        let (token, certificate) = (of_token(scene, user), of_certificate(scene, user));
        // Tokens have no roles: a role that is not optional is a group that they always include.
        let told = |of: Option<(BTreeSet<String>, BTreeSet<String>)>| {
            of.map(|(plain, asked)| {
                let without_roles: BTreeSet<_> = plain.difference(roles).cloned().collect();
                (without_roles, plain.union(&asked).cloned().collect::<BTreeSet<_>>())
            })
        };
        assert_eq!(told(token), told(certificate), "person {user}");
    }
    let vo = scene.vo();
    for group in 0..=GROUPS {
        let listed = scene.store.look(|view| {
            let full_name = group::full_name(view, &realm(), gid(place(group)))?.unwrap();
            let labels = group::get(view, &realm(), gid(place(group)))?.unwrap().row.labels;
            let (fqan, _) = Fqan::of_group(&name("cms"), &vo.row, &full_name, &labels).unwrap();
            let page = members(view, &vo, Some(&fqan), None, 100)?.unwrap();
            Ok((fqan, page.members.into_iter().map(|member| member.user).collect::<Vec<_>>()))
        });
        let (fqan, listed) = listed.unwrap();
        let asked = Asked { fqans: vec![fqan.to_string()], ..Asked::default() };
        let have = (1..=PEOPLE).filter(|user| scene.ask(&format!("CN=Person {user}"), &asked).is_ok()).map(uid);
        assert_eq!(listed, have.collect::<Vec<_>>(), "{fqan}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, max_shrink_iters: 500, ..ProptestConfig::default() })]
    #[test]
    fn token_certificate_and_list_agree_at_every_moment(
        groups in proptest::collection::vec((0..GROUPS, any::<bool>(), any::<bool>()), usize::from(GROUPS)),
        acts in proptest::collection::vec(act(), 1..40),
    ) {
        let scene = VoScene::of(Profile::Wlcg);
        let mut roles = BTreeSet::new();
        for (number, (above, is_role, is_optional)) in (1..).zip::<Vec<NewGroup>>(groups) {
            let labels = [(is_role, "voms.role"), (is_optional, "wlcg.optional-group")];
            let labels: Vec<&str> = labels.into_iter().filter_map(|(has, label)| has.then_some(label)).collect();
            scene.labelled(place(number), &format!("g{number}"), Some(place(above % number)), &labels);
            if is_role {
                let name = scene.store.look(|view| group::full_name(view, &realm(), gid(place(number)))).unwrap();
                roles.insert(format!("/{}", name.unwrap()));
            }
        }
        for user in 1..=PEOPLE {
            if user > 1 {
                scene.person(user, &format!("person{user}"));
            } else {
                // The fixture has already added her to groups.
                scene.leave(1, 1);
            }
            scene.certificate(user, &format!("CN=Person {user}"));
        }
        let mut clock = 0;
        for act in &acts {
            perform(&scene, &mut clock, act);
            check(&scene, &roles);
        }
    }
}
