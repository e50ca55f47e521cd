(* trace.ml - what both comparisons share: they read the printed histories, and stop at the first difference. *)
let word () = Scanf.scanf " %s" Fun.id
let int () = Scanf.scanf " %d" Fun.id
let pair () = Scanf.scanf " %d %d" (fun a b -> (a, b))
let list element = List.init (int ()) (fun _ -> element ())
let history = ref 0

let expect what equal =
  if not equal then (
    Printf.printf "history %d: the core and the model differ in %s\n" !history what;
    exit 1)
