//! `woadctl user …` and `woadctl admin …`

mod access;
mod erasure;
mod factors;
mod fields;
mod held_end_dates;
mod identity;
mod list;
mod move_issuer;
mod taken;
mod view;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Endpoint;
use woad_admin_api::order::UserAuthority;
use woad_admin_api::user::{
    Attribute, CLEAR_END_TIME, CREATE, DELETE, GRANT, Label, REMOVE_ATTRIBUTE, REMOVE_LABEL, RESTORE, SET_ATTRIBUTE,
    SET_END_TIME, SET_LABEL, SHOW, SUSPEND, SetEndTime, SetValue, UPDATE, WITHDRAW,
};

use super::idempotency::IdempotencyArgs;
use super::labels::{attribute, key, label};
use super::{Operator, idle};
use crate::admin::{Call, reference};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::moment::{End, Moment, end, end_or_never};
use crate::password;
use taken::Names;

pub(crate) use access::{AdminCommand, run_admin};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Make a person, who may sign in once they have a password (user link, user set-password).
    Create(CreateArgs),
    /// List the people of a realm.
    List(list::ListArgs),
    /// Show a person with their groups. Never their password.
    Show(UserArgs),
    /// Change the fields that are named.
    Update(UpdateArgs),
    /// Delete a person: their name is free and their tokens are dead at once, what hangs on them goes in the background.
    Delete(DeleteArgs),
    /// Erase a person: nothing that tells of them stays, also not in the audit log, and nobody else gets their user name.
    Erase(erasure::EraseArgs),
    /// List what erasures removed. They don't say who it was.
    Erased(erasure::ErasedArgs),
    /// Give somebody back the user name that they had before they were erased.
    Readmit(erasure::ReadmitArgs),
    /// Show everything that is held of a person, as JSON, for that person.
    Data(UserArgs),
    /// Keep a person from signing in; their sessions and tokens are dead at every node.
    #[command(alias = "disable")]
    Suspend(UserArgs),
    /// Let a suspended person sign in again. What they had before stays dead.
    #[command(aliases = ["restore", "enable"])]
    Resume(UserArgs),
    /// Set when an account ends; `never` clears it.
    SetEndTime(EndTimeArgs),
    /// List the end dates that don't count since the cluster was restored, and put them back or drop them.
    HeldEndDates(held_end_dates::HeldArgs),
    /// Make a person an administrator or a reader of the realm.
    Grant(AuthorityArgs),
    /// Take that from them again.
    Withdraw(AuthorityArgs),
    /// One attribute of a person.
    #[command(subcommand)]
    Attribute(AttributeCommand),
    /// One label of a person.
    #[command(subcommand)]
    Label(LabelCommand),
    /// Certificates by which a person is known.
    #[command(subcommand)]
    Certificate(identity::CertificateCommand),
    /// Public SSH keys of a person.
    #[command(subcommand)]
    SshKey(identity::SshKeyCommand),
    /// Accounts of a person at other providers.
    #[command(subcommand)]
    LinkIdentity(identity::AccountCommand),
    /// Set a password, from a file or a prompt; ends their sessions and tokens.
    SetPassword(access::SetPasswordArgs),
    /// Print a page's URL, good once, where the person sets their password.
    Link(access::LinkArgs),
    /// List a person's second factors, or remove them all for somebody who has lost them.
    Factors(factors::FactorArgs),
    /// List a person's sessions, or end them.
    Sessions(access::SessionArgs),
}

#[derive(Subcommand)]
pub(crate) enum AttributeCommand {
    /// Set one attribute; the others stay.
    Set(SetAttributeArgs),
    /// Take one attribute away.
    Remove(RemoveAttributeArgs),
}

#[derive(Subcommand)]
pub(crate) enum LabelCommand {
    /// Set one label; the others stay.
    Set(LabelArgs),
    /// Take one label away, whatever its value.
    Remove(LabelArgs),
}

#[derive(Args)]
pub(crate) struct UserArgs {
    /// The realm's id.
    pub(crate) realm: String,
    /// The person's id or user name.
    pub(crate) user: String,
}

impl UserArgs {
    /// A request about this user. `rest` fills in the parts of the path that follow the user.
    fn ask<B>(&self, endpoint: &Endpoint<B>, rest: &[&str]) -> Call {
        Call::ask(endpoint, &[&[&*self.realm, &reference(&self.user)], rest].concat())
    }

    /// The same with a body.
    fn send<B: serde::Serialize>(&self, endpoint: &Endpoint<B>, rest: &[&str], body: &B) -> Call {
        Call::send(endpoint, &[&[&*self.realm, &reference(&self.user)], rest].concat(), body)
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// The realm's id.
    realm: String,
    /// The user name.
    name: String,
    /// The person's id, a UUID. Default: drawn.
    #[arg(long, value_name = "UUID")]
    id: Option<String>,
    #[command(flatten)]
    fields: fields::FieldArgs,
    /// Make them suspended.
    #[arg(long)]
    suspended: bool,
    /// When the account ends. A day is meant with all of it.
    #[arg(long, alias = "end-time", value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
    /// File whose first line is their password; - for standard input.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Another user name.
    #[arg(long, value_name = "NAME")]
    user_name: Option<String>,
    #[command(flatten)]
    fields: fields::FieldArgs,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    user: UserArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct EndTimeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// When: 2027-01-31, which is meant with all of it, "2027-01-31 12:00", or `never`. Their sessions and tokens are dead
    /// from then on.
    #[arg(value_name = "MOMENT", value_parser = end_or_never)]
    end: End,
}

#[derive(Args)]
pub(crate) struct AuthorityArgs {
    #[command(flatten)]
    user: UserArgs,
    /// What.
    #[arg(value_enum)]
    authority: UserAuthority,
}

#[derive(Args)]
pub(crate) struct SetAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The attribute.
    #[arg(value_name = "NAME=VALUE", value_parser = attribute)]
    attribute: Attribute,
}

#[derive(Args)]
pub(crate) struct RemoveAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Its name.
    name: String,
}

#[derive(Args)]
pub(crate) struct LabelArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The label.
    #[arg(value_name = "[PREFIX/]NAME[=VALUE]", value_parser = label)]
    label: Label,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    let call = match command {
        Command::Create(args) => return create(operator, args).await,
        Command::List(args) => return list::run(operator, &args).await,
        Command::Update(args) => return update(operator, &args).await,
        Command::Delete(args) => return delete(operator, &args).await,
        Command::Erase(args) => return erasure::erase(operator, &args).await,
        Command::Erased(args) => return erasure::list(operator, &args).await,
        Command::Readmit(args) => return erasure::readmit(operator, &args).await,
        Command::Data(user) => return erasure::data(operator, &user).await,
        Command::SetPassword(args) => return access::set_password(operator, &args).await,
        Command::Link(args) => return access::link(operator, &args).await,
        Command::HeldEndDates(args) => return held_end_dates::run(operator, &args).await,
        Command::Factors(args) => return factors::run(operator, &args).await,
        Command::Sessions(args) => return access::sessions(operator, &args).await,
        Command::Show(user) => user.ask(&SHOW, &[]),
        Command::Suspend(user) => user.ask(&SUSPEND, &[]),
        Command::Resume(user) => user.ask(&RESTORE, &[]),
        Command::SetEndTime(EndTimeArgs { user, end: End::At(Moment(end_time_ms)) }) => {
            user.send(&SET_END_TIME, &[], &SetEndTime { end_time_ms })
        }
        Command::SetEndTime(args) => args.user.ask(&CLEAR_END_TIME, &[]),
        Command::Grant(args) => args.user.ask(&GRANT, &[&args.authority.name()]),
        Command::Withdraw(args) => args.user.ask(&WITHDRAW, &[&args.authority.name()]),
        Command::Attribute(AttributeCommand::Set(SetAttributeArgs { user, attribute })) => {
            user.send(&SET_ATTRIBUTE, &[&attribute.name], &SetValue { value: attribute.value })
        }
        Command::Attribute(AttributeCommand::Remove(args)) => args.user.ask(&REMOVE_ATTRIBUTE, &[&args.name]),
        Command::Label(LabelCommand::Set(LabelArgs { user, label })) => {
            user.send(&SET_LABEL, &[&key(&label)], &SetValue { value: label.value })
        }
        Command::Label(LabelCommand::Remove(args)) => args.user.ask(&REMOVE_LABEL, &[&key(&args.label)]),
        Command::Certificate(identity::CertificateCommand::MoveIssuer(args)) => {
            return move_issuer::run(operator, args).await;
        }
        Command::Certificate(identity::CertificateCommand::Add(certificate)) => certificate.call()?,
        Command::Certificate(identity::CertificateCommand::Remove(certificate)) => certificate.call()?,
        Command::SshKey(command) => command.call()?,
        Command::LinkIdentity(command) => command.call(),
    };
    operator.tell(call, view::table).await
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let mut fields = args.fields.read()?;
    let mut set = |name: &str, value: Value| drop(fields.insert(name.to_owned(), value));
    set("user_name", args.name.into());
    if let Some(id) = args.id {
        set("id", id.into());
    }
    if args.suspended {
        set("active", false.into());
    }
    if let Some(Moment(millis)) = args.ends {
        set("end_time_ms", millis.into());
    }
    if let Some(path) = &args.password_file {
        set("password", password::from_file(path)?.as_str().into());
    }
    let names = Names::of(&fields);
    let call = Call::send_fields(&CREATE, &[&args.realm], fields).with_key(args.idempotency.key());
    match operator.tell(call, view::table).await {
        Err(failure) => Err(names.explain(operator, &args.realm, args.idempotency.explain(failure)).await),
        made => made,
    }
}

async fn update(operator: &Operator, args: &UpdateArgs) -> Result<(), Failure> {
    let mut fields = args.fields.read()?;
    if let Some(name) = &args.user_name {
        fields.insert("user_name".to_owned(), name.as_str().into());
    }
    if fields.is_empty() {
        return Err(idle("user update"));
    }
    let UserArgs { realm, user } = &args.user;
    let names = Names::of(&fields);
    match operator.tell(Call::send_fields(&UPDATE, &[realm, &reference(user)], fields), view::table).await {
        Err(failure) => Err(names.explain(operator, realm, failure).await),
        changed => changed,
    }
}

async fn delete(operator: &Operator, args: &DeleteArgs) -> Result<(), Failure> {
    let UserArgs { realm, user } = &args.user;
    let question = format!("Delete {user} of realm {realm}, and with them everything they have?");
    operator.confirm(&args.confirmation, args.user.ask(&SHOW, &[]), &question).await?;
    operator.delete(args.user.ask(&DELETE, &[]), "user", user.as_str()).await
}
