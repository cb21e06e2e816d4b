# The search box in the page header, and its results.
search-title = Search
search-text = User, group or application
search-none = No results.
search-empty = Find users, groups and applications
search-hint = Enter part of a name, email address or client ID. Case and accents are ignored.
search-groups =
    { $count ->
        [one] 1 group
       *[other] { $number } groups
    }
search-applications =
    { $count ->
        [one] 1 application
       *[other] { $number } applications
    }
search-all-users = All matching users
search-all-groups = All matching groups
search-all-applications = All matching applications
