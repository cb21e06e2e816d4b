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
    /// Create a user. The user can sign in once a password is set (user link, user set-password).
    Create(CreateArgs),
    /// List the users of a realm.
    List(list::ListArgs),
    /// Show a user and their groups. The password is never shown.
    Show(UserArgs),
    /// Update the specified fields of a user.
    Update(UpdateArgs),
    /// Delete a user. The user name is released and all tokens are revoked immediately; related data is removed in the
    /// background.
    Delete(DeleteArgs),
    /// Erase a user. All data about the user is removed, including from the audit log, and the user name cannot be
    /// reused.
    Erase(erasure::EraseArgs),
    /// List erasures and what they removed. The list does not identify the users.
    Erased(erasure::ErasedArgs),
    /// Allow the user name of an erased user to be used again.
    Readmit(erasure::ReadmitArgs),
    /// Export all data held about a user as JSON, to be given to that user.
    Data(UserArgs),
    /// Suspend a user. This blocks sign-in and revokes the user's sessions and tokens on every node.
    #[command(alias = "disable")]
    Suspend(UserArgs),
    /// Resume a suspended user. Earlier sessions and tokens stay revoked.
    #[command(aliases = ["restore", "enable"])]
    Resume(UserArgs),
    /// Set the end time of an account; `never` clears it.
    SetEndTime(EndTimeArgs),
    /// List the end dates that have been on hold since the cluster was restored, and apply or drop them.
    HeldEndDates(held_end_dates::HeldArgs),
    /// Grant a user the administrator or reader role of the realm.
    Grant(AuthorityArgs),
    /// Revoke a user's administrator or reader role.
    Withdraw(AuthorityArgs),
    /// Manage a user's attributes.
    #[command(subcommand)]
    Attribute(AttributeCommand),
    /// Manage a user's labels.
    #[command(subcommand)]
    Label(LabelCommand),
    /// Manage the certificates that identify a user.
    #[command(subcommand)]
    Certificate(identity::CertificateCommand),
    /// Manage a user's public SSH keys.
    #[command(subcommand)]
    SshKey(identity::SshKeyCommand),
    /// Manage a user's linked accounts at other identity providers.
    #[command(subcommand)]
    LinkIdentity(identity::AccountCommand),
    /// Set a user's password from a file or a prompt. This revokes the user's sessions and tokens.
    SetPassword(access::SetPasswordArgs),
    /// Print a single-use link at which the user can set a password.
    Link(access::LinkArgs),
    /// List a user's second factors, or remove them all if the user has lost them.
    Factors(factors::FactorArgs),
    /// List or terminate a user's sessions.
    Sessions(access::SessionArgs),
}

#[derive(Subcommand)]
pub(crate) enum AttributeCommand {
    /// Set one attribute and keep the others.
    Set(SetAttributeArgs),
    /// Remove one attribute.
    Remove(RemoveAttributeArgs),
}

#[derive(Subcommand)]
pub(crate) enum LabelCommand {
    /// Set one label and keep the others.
    Set(LabelArgs),
    /// Remove one label, regardless of its value.
    Remove(LabelArgs),
}

#[derive(Args)]
pub(crate) struct UserArgs {
    /// Realm ID.
    pub(crate) realm: String,
    /// User ID or user name.
    pub(crate) user: String,
}

impl UserArgs {
    /// Builds a request about this user. `rest` fills in the path parameters that follow the user.
    fn ask<B>(&self, endpoint: &Endpoint<B>, rest: &[&str]) -> Call {
        Call::ask(endpoint, &[&[&*self.realm, &reference(&self.user)], rest].concat())
    }

    /// Builds a request about this user, with a body.
    fn send<B: serde::Serialize>(&self, endpoint: &Endpoint<B>, rest: &[&str], body: &B) -> Call {
        Call::send(endpoint, &[&[&*self.realm, &reference(&self.user)], rest].concat(), body)
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// User name.
    name: String,
    /// User ID, a UUID. Default: generated.
    #[arg(long, value_name = "UUID")]
    id: Option<String>,
    #[command(flatten)]
    fields: fields::FieldArgs,
    /// Create the user as suspended.
    #[arg(long)]
    suspended: bool,
    /// End time of the account. A date without a time means the end of that day.
    #[arg(long, alias = "end-time", value_name = "MOMENT", value_parser = end)]
    ends: Option<Moment>,
    /// File with the password on its first line; - for standard input.
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    user: UserArgs,
    /// New user name.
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
    /// End time: a date such as 2027-01-31 (the end of that day), "2027-01-31 12:00", or `never`. The user's sessions
    /// and tokens are invalid from then on.
    #[arg(value_name = "MOMENT", value_parser = end_or_never)]
    end: End,
}

#[derive(Args)]
pub(crate) struct AuthorityArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The role to grant or revoke.
    #[arg(value_enum)]
    authority: UserAuthority,
}

#[derive(Args)]
pub(crate) struct SetAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The attribute to set.
    #[arg(value_name = "NAME=VALUE", value_parser = attribute)]
    attribute: Attribute,
}

#[derive(Args)]
pub(crate) struct RemoveAttributeArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Attribute name.
    name: String,
}

#[derive(Args)]
pub(crate) struct LabelArgs {
    #[command(flatten)]
    user: UserArgs,
    /// The label to set or remove.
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
    let question = format!("Delete {user} of realm {realm}, and everything that belongs to this user?");
    operator.confirm(&args.confirmation, args.user.ask(&SHOW, &[]), &question).await?;
    operator.delete(args.user.ask(&DELETE, &[]), "user", user.as_str()).await
}
