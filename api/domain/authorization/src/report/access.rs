//! The report on current access and its reasons. The same function builds the rows, whether the report is about a user
//! or about an access.

use raft_store_core::{Abort, Read as _, Stored, View};
use woad_identity::app_role::Catalogues;
use woad_identity::realm::Realms;
use woad_identity::scope::ScopeList;
use woad_identity::user::Users;
use woad_identity::{GroupId, RealmId, domain, token};

use super::parameters::Parameters;
use super::past;
use super::subject::{About, Access, COLUMNS};
use super::table::{Columns, Row, Step, among, each_person};
use crate::refused::{Done, Refused};

fn rows(view: &View<'_>, realm: &Stored<Realms>, person: Stored<Users>, about: &About) -> Result<Vec<Row>, Abort> {
    let (id, mut all) = (person.key.1, Vec::new());
    let name =
        |group: Option<GroupId>| group.map_or(Ok(None), |group| domain::group::full_name(view, &realm.key, group));
    if matches!(about, About::Person(_) | About::Group(_)) {
        let groups =
            domain::group::groups_of(view, &realm.key, id)?.into_iter().filter(|group| about.has_group(group.id));
        all.extend(groups.map(|group| Access::own("group", group.full_name, group.ends_ms)));
    }
    if !matches!(about, About::Group(_) | About::Scope(_)) {
        let held = Catalogues::new(view, &realm.key).held_by(id, &|application| about.has_application(application))?;
        for held in held.into_iter().filter(|held| about.has_role(&held.role)) {
            let (by_group, through) = (name(held.by)?, held.through.map(|role| role.to_string()));
            all.push(Access { by_group, through, ..Access::own("role", held.role.to_string(), held.ends_ms) });
        }
    }
    let scopes: ScopeList = match about {
        About::Person(_) => {
            for held in domain::role::of_person(view, &realm.key, &person)? {
                let role = name(held.role.group())?
                    .map_or_else(|| held.role.name().to_owned(), |group| format!("manager:{group}"));
                all.push(Access { by_group: name(held.by)?, ..Access::own("woad-role", role, held.ends_ms) });
            }
            token::scopes_in_use(view, realm)?.into_iter().collect()
        }
        About::Scope(scope) => [scope.clone()].into_iter().collect(),
        _ => ScopeList::default(),
    };
    let (user_name, active) = (person.row.user_name.clone(), domain::user::may_act(view, &person)?);
    if !scopes.is_empty() {
        for (scope, by) in token::permitted(view, realm, person, &scopes)? {
            all.push(Access {
                through: Some(format!("policy {}", by.policy)),
                ..Access::own("scope", scope.to_string(), 0)
            });
        }
    }
    Ok(all.into_iter().map(|access| access.row(id, Some(&user_name), active)).collect())
}

pub(super) fn begin(view: &View<'_>, realm: &RealmId, asked: &Parameters) -> Done<(Columns, Step)> {
    let at_ms: Option<u64> = asked.number("at_ms")?;
    let about = About::of(view, realm, asked, at_ms.is_some())?;
    if let Some(at_ms) = at_ms {
        return Ok((COLUMNS, past::steps(about, at_ms.min(view.now().0))));
    }
    if let About::Role(role) = &about
        && Catalogues::new(view, realm).role(role)?.is_none()
    {
        return Refused::NoRole(role.to_string()).stop();
    }
    let wanted = about.clone();
    let of = move |view: &View<'_>, realm: &Stored<Realms>, person| rows(view, realm, person, &wanted);
    let step = match about {
        About::Person(id) => {
            among(move |view, realm, _, _| Ok(domain::user::get(view, realm, id)?.into_iter().collect()), of)
        }
        About::Group(group) => among(
            move |view, realm, after, limit| {
                let members = domain::group::members(view, realm, group, after, limit)?;
                members.iter().filter_map(|one| domain::user::get(view, realm, one.key.1).transpose()).collect()
            },
            of,
        ),
        About::Application(_) | About::Role(_) | About::Scope(_) => each_person(of),
    };
    Ok((COLUMNS, step))
}
