//! Checking the password of an attempt to sign in, here or at an identity manager.

use std::sync::Arc;

use raft_store_core::{Abort, Freshness, Read as _, TxDecision, View};
use woad_http::Turn;
use woad_identity::RealmId;
use woad_identity::presented::Presented;
use woad_identity::signin::{self, Attempt, Checker, Proof};
use woad_identity_sources::{Kind, Person, Source, setting, vouch};
use zeroize::Zeroizing;

use crate::fault::Fault;
use crate::ldap::{self, Looked, Wanted};
use crate::remote::Remote;
use crate::write::{Asker, Mode};

/// The managers that may know whom an attempt is for, each with what it is asked.
fn candidates(
    asker: &Asker<'_>,
    view: &View<'_>,
    (realm, login): (&RealmId, &str),
    checker: Checker<'_>,
) -> Result<Vec<(Arc<Remote>, Wanted)>, Abort> {
    let all = Remote::enabled(asker.services, view, realm, |source| source.kind.checks_passwords())?;
    if let Checker::Manager(id, user) = checker {
        let Some(remote) = all.into_iter().find(|remote| remote.source().id == *id) else { return Ok(Vec::new()) };
        let managed = remote.source().person(view, user)?.and_then(|person| person.row.managed);
        let wanted = managed.map(|managed| Wanted::known(remote.source(), &managed));
        return Ok(wanted.map(|wanted| (remote, wanted)).into_iter().collect());
    }
    // Somebody whose name another has here too signs in with the manager's id behind it.
    let suffixed =
        |source: &Source| login.strip_suffix(source.id.as_str())?.strip_suffix('@').filter(|name| !name.contains('@'));
    let named =
        all.iter().find_map(|remote| Some((Arc::clone(remote), Wanted::Login(suffixed(remote.source())?.to_owned()))));
    Ok(match named {
        Some(named) => vec![named],
        None => all.into_iter().map(|remote| (remote, Wanted::Login(login.to_owned()))).collect(),
    })
}

/// What a manager says to a name and a password.
enum Verdict {
    Unknown,
    Wrong,
    Right(Box<Person>),
}

async fn ask(
    remote: &Arc<Remote>,
    wanted: Wanted,
    password: &Zeroizing<String>,
    now_ms: u64,
) -> Result<Verdict, Fault> {
    if let (Kind::Endpoint, Wanted::Login(login)) = (remote.source().kind, &wanted) {
        return Ok(remote
            .by_password(login, password)
            .await?
            .map_or(Verdict::Unknown, |person| Verdict::Right(Box::new(person))));
    }
    Ok(match ldap::look_up(remote, wanted, Some(password.clone()), now_ms).await? {
        Looked::Nobody => Verdict::Unknown,
        Looked::WrongPassword => Verdict::Wrong,
        Looked::Found(said) => {
            let mut person = remote.mapping.person(&said).map_err(|why| Fault::Answer(why.to_string()))?;
            if remote.complete(&mut person).await? { Verdict::Right(Box::new(person)) } else { Verdict::Wrong }
        }
    })
}

/// Asks the managers in turn until one knows the name. Says whether the password is right.
async fn elsewhere(
    asker: &Asker<'_>,
    (realm, login): (&RealmId, &str),
    attempt: &mut Attempt,
    password: &Zeroizing<String>,
) -> Result<bool, Fault> {
    let checker = attempt.checker();
    let look = |view: &View<'_>| Ok((candidates(asker, view, (realm, login), checker)?, view.now().0));
    // The attempt was counted by a transaction, so this node knows all that was there before.
    let (candidates, now_ms) = asker.view(Freshness::Local, look).await?;
    let mut failure = None;
    for (remote, wanted) in candidates {
        let verdict =
            ask(&remote, wanted, password, now_ms).await.inspect_err(|fault| remote.failed("password", fault));
        let person = match verdict {
            Ok(Verdict::Right(person)) => person,
            Ok(Verdict::Wrong) => {
                remote.count("password", "refused");
                return Ok(false);
            }
            Ok(Verdict::Unknown) => {
                remote.count("password", "refused");
                if let Checker::Manager(_, user) = attempt.checker() {
                    // Stops the user's sessions if they have left. The sign-in fails whatever the result.
                    let _ = asker.confirm_user(realm, Presented::Password(user)).await;
                }
                // It has looked at the password, so the attempt counts whatever else is down.
                if remote.source().kind == Kind::Endpoint {
                    failure = Some(None);
                }
                continue;
            }
            Err(fault) => {
                failure.get_or_insert(Some(fault));
                continue;
            }
        };
        remote.count("password", "done");
        return admit(asker, &remote, (&person, now_ms), attempt).await;
    }
    failure.flatten().map_or(Ok(false), Err)
}

/// Writes what a manager says of somebody whose password it has accepted, and says whether they have an account.
async fn admit(
    asker: &Asker<'_>,
    remote: &Remote,
    (person, read_ms): (&Person, u64),
    attempt: &mut Attempt,
) -> Result<bool, Fault> {
    let source = remote.source();
    let taken = asker.write(source, (person, None), true, read_ms).await?;
    let Some(user) = taken.user.filter(|_| person.active) else {
        let (manager, detail) = (&source.id, format!("{:?}", taken.outcome));
        tracing::info!(realm = %source.realm, %manager, detail, "the password is right, but the person may not come in");
        return Ok(false);
    };
    if source.millis(setting::KEEP_FOR) != 0 {
        let note = asker.transact(source, Mode::Write, |tx, _| {
            source.person(tx, user)?.map(|it| vouch(tx, source, it)).transpose()
        });
        note.await?;
    }
    remote.answers.note(user, read_ms);
    attempt.is_of(&source.id, user);
    Ok(true)
}

/// Verifies the password of an attempt that was counted for this login, and ends the turn in which it was. If a directory knows the
/// name, the person gets an account on the way.
///
/// # Errors
/// When nobody could tell. The attempt is no longer counted then: an outage locks nobody out.
pub async fn prove(
    asker: &Asker<'_>,
    (realm, login): (&RealmId, &str),
    (attempt, turn): (&mut Attempt, Turn),
    password: Zeroizing<String>,
) -> Result<Proof, Fault> {
    // A hash is computed for everybody, so that directories are asked no faster than passwords are checked here.
    let proof = asker.services.prove::<Fault>(&asker.request, attempt, password.clone()).await?;
    drop(turn);
    let checked = if attempt.checker() == Checker::Hash {
        // Users of a provider with an endpoint may have a local password.
        let Some(user) = attempt.user().filter(|_| proof.verified) else { return Ok(proof) };
        let is_listed = asker.confirm_user(realm, Presented::Password(user)).await;
        is_listed.map(|verified| if verified { proof } else { Proof { verified, rehash: None } })
    } else if password.is_empty() || password.contains('\0') {
        // A directory treats an empty password as an anonymous bind (RFC 4513 §5.1.2). Some read one only up to a zero byte.
        Ok(Proof { verified: false, rehash: None })
    } else {
        let verified = Box::pin(elsewhere(asker, (realm, login), attempt, &password)).await;
        verified.map(|verified| Proof { verified, rehash: None })
    };
    if checked.is_err() {
        asker
            .services
            .store
            .transact(&asker.request, |tx| signin::withdraw(tx, attempt).map(TxDecision::Commit))
            .await?;
    }
    checked
}
