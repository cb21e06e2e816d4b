# Who gets which scope, as sentences: rules, scopes, token exchange, and why somebody gets a scope.
rules-of-access-title = Who may use what
rules-of-access-pages = Access rules
rules-of-access-tab-rules = Rules
rules-of-access-tab-scopes = Scopes
rules-of-access-tab-exchange = Token exchange
rules-of-access-tab-why = Why?
rules-of-access-intro = Nobody gets a scope without a rule. What is said of a person counts before what is said of their groups, and that before what is said of everybody. Where two rules for the same people disagree, the one that forbids counts.
rules-of-access-add = Add a rule
rules-of-access-count =
    { $count ->
        [0] No rule has these words.
        [one] 1 rule
       *[other] { $number } rules
    }
rules-of-access-search = Person, group or scope
rules-of-access-none = There is no rule yet: applications learn who somebody is, and nothing else.
rules-of-access-file = access-rules

# What a rule says. $what are scopes.
rules-of-access-all-may = Everybody may use { $what }.
rules-of-access-all-may-any = Everybody may use every scope.
rules-of-access-all-not = Nobody may use { $what }.
rules-of-access-all-not-any = Nobody may use any scope.
rules-of-access-group-may = Members of { $name } may use { $what }.
rules-of-access-group-may-any = Members of { $name } may use every scope.
rules-of-access-group-not = Members of { $name } may not use { $what }.
rules-of-access-group-not-any = Members of { $name } may not use any scope.
rules-of-access-person-may = { $name } may use { $what }.
rules-of-access-person-may-any = { $name } may use every scope.
rules-of-access-person-not = { $name } may not use { $what }.
rules-of-access-person-not-any = { $name } may not use any scope.
rules-of-access-gone-group = a deleted group
rules-of-access-or = { $items } or { $last }
rules-of-access-below = { $scope } below { $path }
rules-of-access-any-path = { $scope } with any path
rules-of-access-like = scopes that fit { $pattern }
rules-of-access-more-scopes = { $number } more

# The page about a rule, and its form.
rules-of-access-back = All rules
rules-of-access-changed-on = Changed on { $day }
rules-of-access-new-title = What should the rule say?
rules-of-access-rule = Does it allow or forbid?
rules-of-access-rule-permit = It allows
rules-of-access-rule-deny = It forbids
rules-of-access-rule-deny-hint = Counts more than a rule that allows the same to the same people.
rules-of-access-for = For whom?
rules-of-access-for-everybody = Everybody
rules-of-access-for-group = The members of a group
rules-of-access-for-person = One person
rules-of-access-whom = Which group or person?
rules-of-access-whom-hint = A group's full name, for example array/pulsars, or a user name or e-mail address. Empty for everybody.
rules-of-access-scopes = Which scopes?
rules-of-access-scopes-hint = One in a line. Empty: all.
rules-of-access-matching = How are they meant?
rules-of-access-matching-equal = Exactly as written
rules-of-access-matching-path = With everything below
rules-of-access-matching-path-hint = storage.read:/data means /data/raw as well.
rules-of-access-matching-pattern = As patterns
rules-of-access-matching-pattern-hint = Regular expressions that fit the whole scope.
rules-of-access-note = Note
rules-of-access-note-hint = For those who look after these rules: why it is there.
rules-of-access-save = Save the rule
rules-of-access-delete = Delete the rule
rules-of-access-mean = Whom or what do you mean by “{ $text }”?
rules-of-access-no-group = There is no such group.
rules-of-access-no-person = There is no such person.
rules-of-access-no-application = No application was found by “{ $text }”. Write its id instead.
rules-of-access-nobody-named = Name the group or the person.
rules-of-access-both = You chose everybody, and named somebody. Leave this empty, or choose whom you mean.
rules-of-access-choose = Please choose one.
rules-of-access-bad-scope = “{ $scope }” can't be a scope.
rules-of-access-bad-path = “{ $scope }” needs a path, as in storage.read:/data.
rules-of-access-bad-pattern = “{ $scope }” is no pattern, or too large a one.
rules-of-access-scopes-needed = Name the scopes: only “exactly as written” can mean all.
rules-of-access-too-many-scopes = These are too many scopes for one rule.
rules-of-access-bad-note = The note is too long, or has characters that don't show.
rules-of-access-same = Another rule says the same.
rules-of-access-too-many = There are as many rules, or patterns in them, as there can be. Delete one first.
rules-of-access-clash = Somebody else has changed this rule meanwhile. It says now: “{ $rule }” Save again to replace it.
rules-of-access-done = It counts from now on: { $rule }
rules-of-access-done-deleted = Deleted: { $rule }
rules-of-access-gone = It was deleted already.

# Before a rule is deleted.
rules-of-access-delete-title = Delete this rule?
rules-of-access-loses =
    { $count ->
        [one] 1 person can't use that any more, unless another rule allows it.
       *[other] { $number } people can't use that any more, unless another rule allows it.
    }
rules-of-access-gains =
    { $count ->
        [one] 1 person can use that then, if another rule allows it.
       *[other] { $number } people can use that then, if another rule allows it.
    }
rules-of-access-more-than = More than { $number }
rules-of-access-last = No rule is left then that allows anything: applications learn who somebody is, and nothing else.

# Scopes.
rules-of-access-scopes-title = What applications can ask for
rules-of-access-scopes-intro = People read these words when an application asks for the scope.
rules-of-access-scopes-add = Add a scope
rules-of-access-scopes-count =
    { $count ->
        [0] No scope has these words.
        [one] 1 scope
       *[other] { $number } scopes
    }
rules-of-access-scopes-search = Name or words of a scope
rules-of-access-scopes-file = scopes
rules-of-access-scope-restricted = Only administrators give it to applications.
rules-of-access-scope-default = New applications have it.
rules-of-access-scope-path = A path follows it.
rules-of-access-scope-plain = Applications have it when somebody gives it to them.
rules-of-access-scope-back = All scopes
rules-of-access-scope-new-title = What should applications be able to ask for?
rules-of-access-scope-value = What is the scope called?
rules-of-access-scope-value-hint = As applications ask for it, for example beam.control.
rules-of-access-scope-words = What can an application do with it?
rules-of-access-scope-words-hint = People read this when an application asks. It goes on after “It can”, for example: move the beam.
rules-of-access-scope-save = Save the scope
rules-of-access-scope-delete = Delete the scope
rules-of-access-scope-usual = Back to the usual words
rules-of-access-scope-delete-title = Delete { $scope }?
rules-of-access-scope-delete-words = Nobody can give it to applications any more. Those that have it keep it, and people read its name instead of your words.
rules-of-access-scope-bad-value = A scope has letters, digits and signs, and no blanks.
rules-of-access-scope-power = Scopes that begin so give power over accounts. Choose another name.
rules-of-access-scope-taken = This one exists already.
rules-of-access-scope-bad-path = Leave the path out: write only what stands before it.
rules-of-access-scope-openid = Nobody could sign in without openid: it stays open to all applications.
rules-of-access-scope-bad-words = These words are too long, or have characters that don't show.
rules-of-access-scope-either = New applications can't have what only administrators give.
rules-of-access-scope-too-many = There are as many scopes as there can be. Delete one first.
rules-of-access-scope-done = Saved: { $scope }
rules-of-access-scope-done-deleted = Deleted: { $scope }

# Token exchange.
rules-of-access-exchange-title = Who may exchange tokens
rules-of-access-exchange-intro = A service that was sent a token can exchange it for one of its own, and so go on for the same person. Nobody can without a rule. The rule that names both applications most closely counts; of two that are alike, the one that forbids.
rules-of-access-exchange-all-may = Every application may exchange tokens of { $from }.
rules-of-access-exchange-all-not = No application may exchange tokens of { $from }.
rules-of-access-exchange-one-may = { $to } may exchange tokens of { $from }.
rules-of-access-exchange-one-not = { $to } may not exchange tokens of { $from }.
rules-of-access-exchange-with-may = Applications with { $to } may exchange tokens of { $from }.
rules-of-access-exchange-with-not = Applications with { $to } may not exchange tokens of { $from }.
rules-of-access-exchange-any = any application
rules-of-access-exchange-with = applications with { $scope }
rules-of-access-exchange-only = Only for { $what }.
rules-of-access-exchange-but = Not for { $what }.
rules-of-access-exchange-nothing = For no scope at all.
rules-of-access-exchange-search = Application or scope
rules-of-access-exchange-none = There is no rule yet, so no token is exchanged.
rules-of-access-exchange-new-title = Who may exchange whose tokens?
rules-of-access-exchange-to = Which application exchanges?
rules-of-access-exchange-to-hint = The one that is sent the tokens: its id or name. Empty: any.
rules-of-access-exchange-from = Whose tokens?
rules-of-access-exchange-from-hint = The application that people use: its id or name. Empty: any.
rules-of-access-exchange-denied = A rule that forbids is about all scopes: leave this empty.
rules-of-access-exchange-delete-may = From then on it gets no tokens in exchange, unless another rule allows it. Those that it has stay.
rules-of-access-exchange-delete-not = From then on tokens are exchanged there if another rule allows it.

# Why somebody gets a scope.
rules-of-access-why-title = Why would somebody get a scope?
rules-of-access-why-person = Who?
rules-of-access-why-person-hint = A user name or e-mail address. Empty: the application asks for itself.
rules-of-access-why-application = In which application?
rules-of-access-why-application-hint = Its id or name.
rules-of-access-why-which = Name the application.
rules-of-access-why-scopes = Which scopes?
rules-of-access-why-scopes-hint = With blanks between them. Empty: what the application gets when it names none.
rules-of-access-why-submit = Show why
rules-of-access-why-all = { $name } gets that.
rules-of-access-why-some = { $name } gets a part of that.
rules-of-access-why-nothing = { $name } gets none of that.
rules-of-access-why-no-token = { $name } gets no token at all.
rules-of-access-why-yes-rule = { $scope }: yes. { $rule }
rules-of-access-why-no-rule = { $scope }: no. { $rule }
rules-of-access-why-owner = The application has no owner, or one who is not active.
rules-of-access-why-owners-scope = { $scope }: no. The application has no owner, or one who is not active.
rules-of-access-why-unruled = { $scope }: no. No rule allows it.
rules-of-access-why-openid = { $scope }: yes. Everybody gets it.
rules-of-access-why-itself = { $scope }: yes. The application has it.
rules-of-access-why-role = { $scope }: no. It gives power over the organisation, and takes a role that { $name } doesn't have.
rules-of-access-why-not-held = { $scope }: no. The application may not ask for it, and gets nothing if it does.
rules-of-access-why-not-member = { $scope }: no. It is for members of that group, and the application gets nothing if it asks so.
rules-of-access-why-malformed = { $scope }: no. A scope is not written like this, and the application gets nothing if it asks so.
rules-of-access-why-suspended-application = The application is suspended.
rules-of-access-why-no-people = Nobody can sign in to this application.
rules-of-access-why-not-itself = This application can't ask for itself.
rules-of-access-why-suspended = The account is suspended.
rules-of-access-why-ended = The account has ended.
rules-of-access-why-password = A new password has to be chosen first.
rules-of-access-why-unsigned = The rules of use have to be signed first.
rules-of-access-why-factor = The person has to sign in with a second factor first.
rules-of-access-why-profile = The profile has to be completed first.
rules-of-access-why-too-large = The token would be too large: ask for fewer scopes.
rules-of-access-block-parents = Also forbid the folders above
rules-of-access-block-parents-hint = Otherwise storage.read:/ still opens a forbidden /secret.
rules-of-access-block-parents-unfit = This applies only to a rule that forbids a folder with everything below.
rules-of-access-parents-blocked = The folders above are forbidden too.
rules-of-access-attribute = Only with this attribute
rules-of-access-attribute-hint = A name and a value, as site=cern.
rules-of-access-only-with = Only with the attribute { $attribute }.
