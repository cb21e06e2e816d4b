// Posts the response to the client. Without this script, the user presses the button.
"use strict";

document.getElementById("answer").submit();
