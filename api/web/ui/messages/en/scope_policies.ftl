# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-title = Who may use what
policy-pages = Access rules
policy-tab-rules = Rules
policy-tab-scopes = Scopes
policy-tab-exchange = Token exchange
policy-tab-explain = Why?
policy-intro = Nobody gets a scope without a rule. What is said of a person counts before what is said of their groups, and that before what is said of everybody. Where two rules for the same people disagree, the one that forbids counts.
policy-add = Add a rule
policy-count =
    { $count ->
        [0] No rule has these words.
        [one] 1 rule
       *[other] { $number } rules
    }
policy-search = Person, group or scope
policy-none = There is no rule yet: applications learn who somebody is, and nothing else.
policy-file = access-rules

# Scope policy summaries. $what is a list of scopes.
policy-all-may = Everybody may use { $what }.
policy-all-may-any = Everybody may use every scope.
policy-all-not = Nobody may use { $what }.
policy-all-not-any = Nobody may use any scope.
policy-group-may = Members of { $name } may use { $what }.
policy-group-may-any = Members of { $name } may use every scope.
policy-group-not = Members of { $name } may not use { $what }.
policy-group-not-any = Members of { $name } may not use any scope.
policy-user-may = { $name } may use { $what }.
policy-user-may-any = { $name } may use every scope.
policy-user-not = { $name } may not use { $what }.
policy-user-not-any = { $name } may not use any scope.
policy-gone-group = a deleted group
policy-or = { $items } or { $last }
policy-below = { $scope } below { $path }
policy-any-path = { $scope } with any path
policy-like = scopes that fit { $pattern }
policy-more-scopes = { $number } more

# The scope policy detail page and form.
policy-back = All rules
policy-changed-on = Changed on { $day }
policy-new-title = What should the rule say?
policy-rule = Does it allow or forbid?
policy-rule-permit = It allows
policy-rule-deny = It forbids
policy-rule-deny-hint = Counts more than a rule that allows the same to the same people.
policy-for = For whom?
policy-for-all-users = Everybody
policy-for-group = The members of a group
policy-for-user = One person
policy-subject = Which group or person?
policy-subject-hint = A group's full name, for example array/pulsars, or a user name or e-mail address. Empty for everybody.
policy-scopes = Which scopes?
policy-scopes-hint = One in a line. Empty: all.
policy-matching = How are they meant?
policy-matching-equal = Exactly as written
policy-matching-path = With everything below
policy-matching-path-hint = storage.read:/data means /data/raw as well.
policy-matching-pattern = As patterns
policy-matching-pattern-hint = Regular expressions that fit the whole scope.
policy-note = Note
policy-note-hint = For those who look after these rules: why it is there.
policy-save = Save the rule
policy-delete = Delete the rule
policy-mean = Whom or what do you mean by “{ $text }”?
policy-no-group = There is no such group.
policy-no-user = There is no such person.
policy-no-application = No application was found by “{ $text }”. Write its id instead.
policy-no-subject = Name the group or the person.
policy-both = You chose everybody, and named somebody. Leave this empty, or choose whom you mean.
policy-choose = Please choose one.
policy-bad-scope = “{ $scope }” can't be a scope.
policy-bad-path = “{ $scope }” needs a path, as in storage.read:/data.
policy-bad-pattern = “{ $scope }” is no pattern, or too large a one.
policy-scopes-needed = Name the scopes: only “exactly as written” can mean all.
policy-too-many-scopes = These are too many scopes for one rule.
policy-bad-note = The note is too long, or has characters that don't show.
policy-same = Another rule says the same.
policy-too-many = There are as many rules, or patterns in them, as there can be. Delete one first.
policy-clash = Somebody else has changed this rule meanwhile. It says now: “{ $rule }” Save again to replace it.
policy-done = It counts from now on: { $rule }
policy-done-deleted = Deleted: { $rule }
policy-gone = It was deleted already.

# Confirmation before a scope policy is deleted.
policy-delete-title = Delete this rule?
policy-loses =
    { $count ->
        [one] 1 person can't use that any more, unless another rule allows it.
       *[other] { $number } people can't use that any more, unless another rule allows it.
    }
policy-gains =
    { $count ->
        [one] 1 person can use that then, if another rule allows it.
       *[other] { $number } people can use that then, if another rule allows it.
    }
policy-more-than = More than { $number }
policy-last = No rule is left then that allows anything: applications learn who somebody is, and nothing else.

# Scopes.
policy-scopes-title = What applications can ask for
policy-scopes-intro = People read these words when an application asks for the scope.
policy-scopes-add = Add a scope
policy-scopes-count =
    { $count ->
        [0] No scope has these words.
        [one] 1 scope
       *[other] { $number } scopes
    }
policy-scopes-search = Name or words of a scope
policy-scopes-file = scopes
policy-scope-restricted = Only administrators give it to applications.
policy-scope-default = New applications have it.
policy-scope-path = A path follows it.
policy-scope-plain = Applications have it when somebody gives it to them.
policy-scope-back = All scopes
policy-scope-new-title = What should applications be able to ask for?
policy-scope-value = What is the scope called?
policy-scope-value-hint = As applications ask for it, for example beam.control.
policy-scope-text = What can an application do with it?
policy-scope-text-hint = People read this when an application asks. It goes on after “It can”, for example: move the beam.
policy-scope-save = Save the scope
policy-scope-delete = Delete the scope
policy-scope-usual = Back to the usual words
policy-scope-delete-title = Delete { $scope }?
policy-scope-delete-text = Nobody can give it to applications any more. Those that have it keep it, and people read its name instead of your words.
policy-scope-bad-value = A scope has letters, digits and signs, and no blanks.
policy-scope-power = Scopes that begin so give power over accounts. Choose another name.
policy-scope-taken = This one exists already.
policy-scope-bad-path = Leave the path out: write only what stands before it.
policy-scope-openid = Nobody could sign in without openid: it stays open to all applications.
policy-scope-bad-text = These words are too long, or have characters that don't show.
policy-scope-either = New applications can't have what only administrators give.
policy-scope-too-many = There are as many scopes as there can be. Delete one first.
policy-scope-done = Saved: { $scope }
policy-scope-done-deleted = Deleted: { $scope }

# Token exchange policies.
policy-exchange-title = Who may exchange tokens
policy-exchange-intro = A service that was sent a token can exchange it for one of its own, and so go on for the same person. Nobody can without a rule. The rule that names both applications most closely counts; of two that are alike, the one that forbids.
policy-exchange-all-may = Every application may exchange tokens of { $from }.
policy-exchange-all-not = No application may exchange tokens of { $from }.
policy-exchange-one-may = { $to } may exchange tokens of { $from }.
policy-exchange-one-not = { $to } may not exchange tokens of { $from }.
policy-exchange-with-may = Applications with { $to } may exchange tokens of { $from }.
policy-exchange-with-not = Applications with { $to } may not exchange tokens of { $from }.
policy-exchange-any = any application
policy-exchange-with = applications with { $scope }
policy-exchange-only = Only for { $what }.
policy-exchange-but = Not for { $what }.
policy-exchange-nothing = For no scope at all.
policy-exchange-search = Application or scope
policy-exchange-none = There is no rule yet, so no token is exchanged.
policy-exchange-new-title = Who may exchange whose tokens?
policy-exchange-to = Which application exchanges?
policy-exchange-to-hint = The one that is sent the tokens: its id or name. Empty: any.
policy-exchange-from = Whose tokens?
policy-exchange-from-hint = The application that people use: its id or name. Empty: any.
policy-exchange-denied = A rule that forbids is about all scopes: leave this empty.
policy-exchange-delete-may = From then on it gets no tokens in exchange, unless another rule allows it. Those that it has stay.
policy-exchange-delete-not = From then on tokens are exchanged there if another rule allows it.

# The page that explains why a user gets a scope.
policy-explain-title = Why would somebody get a scope?
policy-explain-user = Who?
policy-explain-user-hint = A user name or e-mail address. Empty: the application asks for itself.
policy-explain-application = In which application?
policy-explain-application-hint = Its id or name.
policy-explain-which = Name the application.
policy-explain-scopes = Which scopes?
policy-explain-scopes-hint = With blanks between them. Empty: what the application gets when it names none.
policy-explain-submit = Show why
policy-explain-all = { $name } gets that.
policy-explain-some = { $name } gets a part of that.
policy-explain-nothing = { $name } gets none of that.
policy-explain-no-token = { $name } gets no token at all.
policy-explain-yes-rule = { $scope }: yes. { $rule }
policy-explain-no-rule = { $scope }: no. { $rule }
policy-explain-document = The metadata document of the application is invalid, gone or no longer allowed.
policy-explain-owner = The application has no owner, or one who is not active.
policy-explain-owners-scope = { $scope }: no. The application has no owner, or one who is not active.
policy-explain-unruled = { $scope }: no. No rule allows it.
policy-explain-openid = { $scope }: yes. Everybody gets it.
policy-explain-itself = { $scope }: yes. The application has it.
policy-explain-role = { $scope }: no. It gives power over the organisation, and takes a role that { $name } doesn't have.
policy-explain-not-held = { $scope }: no. The application may not ask for it, and gets nothing if it does.
policy-explain-not-member = { $scope }: no. It is for members of that group, and the application gets nothing if it asks so.
policy-explain-malformed = { $scope }: no. A scope is not written like this, and the application gets nothing if it asks so.
policy-explain-suspended-application = The application is suspended.
policy-explain-no-users = Nobody can sign in to this application.
policy-explain-not-itself = This application can't ask for itself.
policy-explain-suspended = The account is suspended.
policy-explain-ended = The account has ended.
policy-explain-password = A new password has to be chosen first.
policy-explain-unsigned = The rules of use have to be signed first.
policy-explain-factor = The person has to sign in with a second factor first.
policy-explain-restricted = The client is restricted, and the user has none of its access groups or roles.
policy-explain-profile = The profile has to be completed first.
policy-explain-too-large = The token would be too large: ask for fewer scopes.
policy-explain-custom-claim = A custom claim cannot be computed.
policy-block-parents = Also forbid the folders above
policy-block-parents-hint = Otherwise storage.read:/ still opens a forbidden /secret.
policy-block-parents-unfit = This applies only to a rule that forbids a folder with everything below.
policy-parents-blocked = The folders above are forbidden too.
policy-attribute = Only with this attribute
policy-attribute-hint = A name and a value, as site=cern.
policy-only-with = Only with the attribute { $attribute }.
